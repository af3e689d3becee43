/** Remembers the contents of a store, and undoes later changes with ordinary writes, which every watch reports. */
import type { Entry, Store } from '../../storage/store.js'

/** No update can undo a pod's termination or binding, or the back-off that a controller remembers for a Job. So these are added again. */
const recreated = /^\/registry\/(?:pods|jobs)\//

export class Checkpoint {
  readonly #store: Store
  readonly #saved: ReadonlyMap<string, Entry>
  /** The last revision at which the store had the saved contents. */
  #revision: number

  static async of(store: Store): Promise<Checkpoint> {
    return new Checkpoint(store, await store.revision(), await entriesOf(store))
  }

  private constructor(store: Store, revision: number, saved: ReadonlyMap<string, Entry>) {
    this.#store = store
    this.#revision = revision
    this.#saved = saved
  }

  /** Nothing else may write meanwhile. `settle` must let the watchers see the deletions. */
  async restore(settle: () => Promise<void>): Promise<void> {
    const store = this.#store
    const current = await entriesOf(store)
    const isChanged = (key: string): boolean => (current.get(key)?.revision ?? Number.POSITIVE_INFINITY) > this.#revision
    const deleted = [...current.keys()].filter((key) => isChanged(key) && (!this.#saved.has(key) || recreated.test(key)))
    await Promise.all(deleted.map((key) => store.commit({ key, expect: 'any' })))
    await settle()
    const restored = [...this.#saved.values()].filter(({ key }) => isChanged(key))
    await Promise.all(restored.map(({ key, value }) => store.commit({ key, value, expect: 'any' })))
    this.#revision = await store.revision()
  }
}

async function entriesOf(store: Store): Promise<Map<string, Entry>> {
  const { entries } = await store.range('/registry/')
  return new Map(entries.map((entry) => [entry.key, entry]))
}
