import type { Batch, Entry, Store, StoreEvent } from '../store.js'
import { type Decrypted, type Transformer, UnreadableValueError } from './transformer.js'

export interface EncryptionOptions {
  /** What encrypts the values below a key or prefix; undefined: they are no objects and stay as they are. Asked for every call. */
  transformerOf(key: string): Transformer | undefined
  /** The key as the store itself has it (--etcd-prefix), which is authenticated with the value. */
  pathOf(key: string): string
}

/**
 * A store whose values are encrypted on the way down and decrypted, once, on the way up: its users never see the difference, but
 * for UnreadableValueError where no provider knows a value.
 */
export function encryptedStore(store: Store, { transformerOf, pathOf }: EncryptionOptions): Store {
  const opened = <E extends Entry>(transformer: Transformer, entry: E): E | Promise<E> => {
    const { key, value } = entry
    const refuse = (cause: unknown) => new UnreadableValueError(entry, cause instanceof Error ? cause.message : String(cause), { cause })
    const shown = (found: Decrypted): E => ({ ...entry, value: found.value })
    try {
      const found = transformer.decrypt(value, pathOf(key))
      if (!(found instanceof Promise)) return shown(found)
      return found.then(shown, (error: unknown) => {
        throw refuse(error)
      })
    } catch (error) {
      throw refuse(error)
    }
  }
  const openedEntry = (transformer: Transformer, entry: Entry | undefined) => entry && opened(transformer, entry)
  async function* watch(prefix: string, options: { from: number; signal: AbortSignal }): AsyncGenerator<Batch> {
    for await (const batch of store.watch(prefix, options)) {
      const transformer = transformerOf(prefix)
      const open = (event: StoreEvent) => (event.type === 'put' && transformer ? opened(transformer, event) : event)
      yield batch.events.length === 0 ? batch : { revision: batch.revision, events: await settled(batch.events.map(open)) }
    }
  }
  return {
    async get(key, options) {
      const transformer = transformerOf(key)
      const entry = await store.get(key, options)
      return transformer ? openedEntry(transformer, entry) : entry
    },
    async range(prefix, options) {
      const transformer = transformerOf(prefix)
      const found = await store.range(prefix, options)
      if (!transformer) return found
      return { ...found, entries: await settled(found.entries.map((entry) => opened(transformer, entry))) }
    },
    async commit(change) {
      const transformer = transformerOf(change.key)
      if (!transformer) return store.commit(change)
      const value = change.value && transformer.encrypt(change.value, pathOf(change.key))
      const result = await store.commit({ ...change, ...(value ? { value } : {}) })
      return result.ok ? result : { ...result, current: await openedEntry(transformer, result.current) }
    },
    async isStale(key) {
      const entry = await store.get(key)
      return entry ? ((await transformerOf(key)?.decrypt(entry.value, pathOf(key)))?.isStale ?? false) : false
    },
    watch,
    revision: () => store.revision(),
    requestProgress: () => store.requestProgress(),
    compact: (revision) => store.compact(revision),
    grantLease: (ttlSeconds) => store.grantLease(ttlSeconds),
    revokeLease: (id) => store.revokeLease(id),
    ping: (signal) => store.ping(signal),
    sizeBytes: () => store.sizeBytes(),
    close: () => store.close(),
  }
}

/** Waits only for what has to be waited for. */
function settled<T>(all: readonly (T | Promise<T>)[]): readonly T[] | Promise<readonly T[]> {
  return all.some((one) => one instanceof Promise) ? Promise.all(all.map(async (one) => one)) : (all as readonly T[])
}
