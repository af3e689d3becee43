import type { Store } from '../../storage/store.js'

/**
 * Fetches the store's current revision for consistent reads. Callers that arrive during a fetch share the next one, because a fetch that
 * started earlier could miss a recent write.
 */
export class Freshness {
  readonly #store: Store
  #running = false
  #next: { promise: Promise<number>; resolve(revision: number): void; reject(error: unknown): void } | undefined

  constructor(store: Store) {
    this.#store = store
  }

  /** A revision that includes every write acknowledged before this call. */
  revision(): Promise<number> {
    if (!this.#next) {
      let resolve: (revision: number) => void = () => undefined
      let reject: (error: unknown) => void = () => undefined
      const promise = new Promise<number>((yes, no) => {
        resolve = yes
        reject = no
      })
      this.#next = { promise, resolve, reject }
      if (!this.#running) queueMicrotask(() => this.#fetch())
    }
    return this.#next.promise
  }

  #fetch(): void {
    const asked = this.#next
    if (!asked) return
    this.#next = undefined
    this.#running = true
    this.#store
      .revision()
      .then(asked.resolve, asked.reject)
      .finally(() => {
        this.#running = false
        this.#fetch()
      })
  }
}
