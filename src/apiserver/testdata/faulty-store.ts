import { type Change, type CommitResult, type Store, StoreUnavailableError } from '../../storage/store.js'

/** One API server's connection to a store, with the faults that a network adds. */
export class FaultyStore {
  /** Replaces the commit of a change, when set. */
  onCommit: ((change: Change) => Promise<CommitResult>) | undefined
  readonly store: Store
  #target: Store | undefined
  #connection = new AbortController()

  constructor(target: Store) {
    this.#target = target
    const connected = async () => this.#target ?? Promise.reject(lost())
    const connection = () => this.#connection.signal
    this.store = {
      get: async (key, options) => (await connected()).get(key, options),
      range: async (prefix, options) => (await connected()).range(prefix, options),
      commit: async (change) => this.onCommit?.(change) ?? (await connected()).commit(change),
      async *watch(prefix, { from, signal }) {
        const either = AbortSignal.any([signal, connection()])
        for await (const batch of (await connected()).watch(prefix, { from, signal: either })) if (!either.aborted) yield batch
        if (!signal.aborted) throw lost()
      },
      revision: async () => (await connected()).revision(),
      requestProgress: async () => (await connected()).requestProgress(),
      compact: async (revision) => (await connected()).compact(revision),
      grantLease: async (ttlSeconds) => (await connected()).grantLease(ttlSeconds),
      revokeLease: async (id) => (await connected()).revokeLease(id),
      ping: async () => (await connected()).ping(),
      sizeBytes: async () => (await connected()).sizeBytes(),
      close: () => Promise.resolve(),
    }
  }

  disconnect(): void {
    this.#target = undefined
    this.#connection.abort()
    this.#connection = new AbortController()
  }

  connect(target: Store): void {
    this.#target = target
  }
}

const lost = (): Error => new StoreUnavailableError('the connection was lost')
