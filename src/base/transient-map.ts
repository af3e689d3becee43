/**
 * A map for entries that come and go with requests.
 *
 * As a long-lived Map changes, V8 leaves outdated copies of its table in the old generation. They keep deleted values, and all that those
 * refer to, until the next full garbage collection. This map clears each value when it is deleted.
 */
export class TransientMap<K, V> {
  readonly #boxes = new Map<K, { value: V | undefined }>()

  get size(): number {
    return this.#boxes.size
  }

  get(key: K): V | undefined {
    return this.#boxes.get(key)?.value
  }

  set(key: K, value: V): void {
    this.#boxes.set(key, { value })
  }

  /** Deletes an entry and returns its value. */
  take(key: K): V | undefined {
    const box = this.#boxes.get(key)
    if (!box) return undefined
    const { value } = box
    box.value = undefined
    this.#boxes.delete(key)
    return value
  }

  /** Yields the entries in insertion order. They may be taken meanwhile. */
  *entries(): IterableIterator<[K, V]> {
    for (const [key, { value }] of this.#boxes) yield [key, value as V]
  }

  /** Deletes all entries and returns their values. */
  takeAll(): V[] {
    return [...this.#boxes.keys()].map((key) => this.take(key) as V)
  }
}
