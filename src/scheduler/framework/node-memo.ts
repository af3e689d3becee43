/** Caches one boolean result for each node until its labels or taints change. Do not use it for results that depend on other state. */
import { grown, type NodeTable } from '../cache/node-table.js'

export class NodeMemo {
  #values: Uint8Array
  /** The node version at which each value was computed, plus one. 0 means that there is no value. */
  #seen: Uint32Array

  constructor(capacity: number) {
    this.#values = new Uint8Array(capacity)
    this.#seen = new Uint32Array(capacity)
  }

  get(nodes: NodeTable, slot: number, compute: (slot: number) => boolean): boolean {
    if (slot >= this.#seen.length) this.#grow(nodes.capacity)
    const version = (nodes.version[slot] as number) + 1
    if (this.#seen[slot] !== version) {
      this.#seen[slot] = version
      this.#values[slot] = compute(slot) ? 1 : 0
    }
    return this.#values[slot] === 1
  }

  #grow(capacity: number): void {
    this.#values = grown(this.#values, new Uint8Array(capacity))
    this.#seen = grown(this.#seen, new Uint32Array(capacity))
  }
}

/** A bounded map that evicts the least recently used entry. */
export class LruMap<V> {
  readonly #entries = new Map<string, V>()
  readonly #max: number

  constructor(max: number) {
    this.#max = max
  }

  get(key: string, make: () => V): V {
    let value = this.#entries.get(key)
    if (value !== undefined) this.#entries.delete(key)
    else {
      value = make()
      if (this.#entries.size >= this.#max) this.#entries.delete(this.#entries.keys().next().value as string)
    }
    this.#entries.set(key, value)
    return value
  }
}
