/** Reads the writes of a round from the store's own history. API servers have no part in it, so their responses can be checked against it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Store, type StoreEvent, StoreUnavailableError } from '../../../src/storage/store.js'
import type { Body } from './api.js'
import type { LoggedChange } from './history.js'
import { waitUntil } from './wait.js'

export class StoreLog {
  /** Every write up to this revision is in the log. */
  revision: number
  readonly #store: Store
  readonly #log: LoggedChange[]
  readonly #latest = new Map<string, LoggedChange>()
  readonly #abort = new AbortController()
  #failure: unknown

  /** Appends the writes after `revision` under the key prefix to `log`. */
  constructor(store: Store, prefix: string, revision: number, log: LoggedChange[]) {
    this.#store = store
    this.#log = log
    this.revision = revision
    this.#follow(prefix).catch((error: unknown) => (this.#failure = error))
  }

  /** Waits until the log has every write that the store has applied so far. */
  async catchUp(): Promise<void> {
    let target: number | undefined
    await waitUntil("the store's history is read", async () => {
      if (this.#failure) return true
      target ??= await this.#store.revision()
      await this.#store.requestProgress()
      return this.revision >= target
    })
    if (this.#failure) throw new Error("the store's history cannot be read", { cause: this.#failure })
  }

  stop(): void {
    this.#abort.abort()
  }

  async #follow(prefix: string): Promise<void> {
    const { signal } = this.#abort
    while (!signal.aborted) {
      try {
        for await (const { events, revision } of this.#store.watch(prefix, { from: this.revision + 1, signal })) {
          for (const event of events) this.#append(event)
          this.revision = revision
        }
      } catch (error) {
        if (!(error instanceof StoreUnavailableError)) throw error
        await sleep(100)
      }
    }
  }

  #append(event: StoreEvent): void {
    const { key, revision } = event
    let change: LoggedChange
    if (event.type === 'delete') change = { ...(this.#latest.get(key) as LoggedChange), type: 'DELETED', revision }
    else {
      const { metadata, data } = JSON.parse(Buffer.from(event.value).toString()) as Body
      change = { type: event.version === 1 ? 'ADDED' : 'MODIFIED', name: metadata.name, uid: metadata.uid, revision, ...data }
    }
    this.#latest.set(key, change)
    this.#log.push(change)
  }
}
