/**
 * Counts the pods on each node that match a selector. Every Deployment has a selector of its own, so pods and selectors are grouped by
 * label: a new selector reads only the pods of one group, and a pod changes only the counters of its groups.
 */
import { LRUCache } from 'lru-cache'
import type { Selector } from '../../api/selectors/label.js'
import { bump, type Counts, countersMax } from './counts.js'
import type { PodInfo } from './pod-info.js'

/** The pods of a namespace, or those among them that have one label. */
interface Group {
  readonly name: string
  readonly slots: Map<PodInfo, number>
  /** The counters whose selectors match no pod outside this group. Most groups have none. */
  counters: readonly Counter[]
}

interface Counter extends Counts {
  readonly selector: Selector
  readonly group: Group
}

const noCounters: readonly Counter[] = []
const labelGroup = (namespace: string, key: string, value: string | undefined): string => `${namespace}\0${key}\0${value}`

export class SelectorCounts {
  readonly #groups = new Map<string, Group>()
  readonly #counters = new LRUCache<string, Counter>({ max: countersMax, dispose: (counter) => this.#forget(counter) })

  /** Counts the pods in a namespace that match a selector, excluding terminating pods. */
  matching(namespace: string, selector: Selector, slotCount: number): Counts {
    const key = `${namespace}\0${selector.text}`
    const known = this.#counters.get(key)
    if (known) return known
    const group = this.#group(this.#smallestGroup(namespace, selector))
    const counter: Counter = { counts: new Int32Array(slotCount), selector, group }
    for (const [info, slot] of group.slots) if (selector.matches(info.labels)) bump(counter, slot, 1)
    group.counters = [...group.counters, counter]
    this.#counters.set(key, counter)
    return counter
  }

  change(slot: number, info: PodInfo, by: 1 | -1): void {
    if (info.isTerminating) return
    this.#changeGroup(info.namespace, slot, info, by)
    for (const key in info.labels) this.#changeGroup(labelGroup(info.namespace, key, info.labels[key]), slot, info, by)
  }

  #changeGroup(name: string, slot: number, info: PodInfo, by: 1 | -1): void {
    const group = this.#group(name)
    for (const counter of group.counters) if (counter.selector.matches(info.labels)) bump(counter, slot, by)
    if (by > 0) group.slots.set(info, slot)
    else group.slots.delete(info)
    this.#dropIfUnused(group)
  }

  #smallestGroup(namespace: string, { requirements }: Selector): string {
    const sizeOf = (name: string): number => this.#groups.get(name)?.slots.size ?? 0
    let smallest = namespace
    for (const { key, operator, values } of requirements) {
      if (operator !== 'in' || values.length !== 1) continue
      const name = labelGroup(namespace, key, values[0])
      if (sizeOf(name) <= sizeOf(smallest)) smallest = name
    }
    return smallest
  }

  #group(name: string): Group {
    const known = this.#groups.get(name)
    if (known) return known
    const group: Group = { name, slots: new Map(), counters: noCounters }
    this.#groups.set(name, group)
    return group
  }

  #forget(counter: Counter): void {
    const { group } = counter
    group.counters = group.counters.filter((each) => each !== counter)
    this.#dropIfUnused(group)
  }

  #dropIfUnused({ name, slots, counters }: Group): void {
    if (slots.size === 0 && counters.length === 0) this.#groups.delete(name)
  }
}
