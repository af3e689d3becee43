/**
 * Counts the pods on each node that match a selector or declare an affinity term. The counts are updated incrementally, so topology spread
 * and affinity do not scan all pods.
 */
import { LRUCache } from 'lru-cache'
import type { Selector } from '../../api/selectors/label.js'
import { nothing } from '../../api/selectors/label.js'
import { bump, type Counts, countersMax } from './counts.js'
import type { PodInfo } from './pod-info.js'
import { type NamespaceLabels, type PodTerm, termMatches } from './pod-term.js'
import { SelectorCounts } from './selector-counts.js'

interface Counter extends Counts {
  matches(info: PodInfo): boolean
  /** Whether the match depends on namespace labels. */
  readonly byNamespaceLabels: boolean
  /** The only namespace in which pods can match, or `anyNamespace`. */
  readonly namespace: string
}

const anyNamespace = '*'

/** An affinity term, and the number of pods on each node that declare it. */
export interface HeldTerm extends Counts {
  readonly term: PodTerm
  readonly kind: HeldKind
  total: number
}

/** `affinity` and `antiAffinity` are the required ones. */
export type HeldKind = 'affinity' | 'antiAffinity' | 'preferredAffinity' | 'preferredAntiAffinity'
const heldKinds: readonly HeldKind[] = ['affinity', 'antiAffinity', 'preferredAffinity', 'preferredAntiAffinity']

export class PodIndex {
  readonly #counters = new LRUCache<string, Counter>({ max: countersMax, dispose: (counter) => this.#forget(counter) })
  /** Nearly all terms concern one namespace, so a pod's change need not visit the counters of the others. */
  readonly #countersByNamespace = new Map<string, Set<Counter>>()
  readonly #slotsByNamespace = new Map<string, Map<PodInfo, number>>()
  /** The number of pods with each priority. */
  readonly #priorities = new Map<number, number>()
  readonly #bySelector = new SelectorCounts()
  /** By kind, by the namespace in which they can match, and by their text. */
  readonly #held: Readonly<Record<HeldKind, Map<string, Map<string, HeldTerm>>>> = {
    affinity: new Map(),
    antiAffinity: new Map(),
    preferredAffinity: new Map(),
    preferredAntiAffinity: new Map(),
  }
  readonly #labelsOf: NamespaceLabels
  readonly #all: () => readonly (readonly PodInfo[])[]

  /** `all` returns the pods of every slot. */
  constructor(labelsOf: NamespaceLabels, all: () => readonly (readonly PodInfo[])[]) {
    this.#labelsOf = labelsOf
    this.#all = all
  }

  /** Counts the pods that match a term, including terminating pods. */
  matchingTerm(term: PodTerm): Counts {
    return this.#counter(`t\0${term.text}`, [term])
  }

  /** Counts the pods that match all of the terms. */
  matchingTerms(terms: readonly PodTerm[]): Counts {
    const [only] = terms
    if (only && terms.length === 1) return this.matchingTerm(only)
    return this.#counter(`a\0${terms.map(({ text }) => text).join('\n')}`, terms)
  }

  /** Counts the pods in a namespace that match a selector, excluding terminating pods. */
  matchingSelector(namespace: string, selector: Selector): Counts {
    return this.#bySelector.matching(namespace, selector, this.#all().length)
  }

  /** Returns the distinct terms of one kind that assigned pods declare, and that can match a pod in the namespace. */
  held(kind: HeldKind, namespace: string): Iterable<HeldTerm> {
    return [namespace, anyNamespace].flatMap((each) => [...(this.#held[kind].get(each)?.values() ?? [])])
  }

  hasHeld(kind: HeldKind): boolean {
    return this.#held[kind].size > 0
  }

  hasPriorityBelow(priority: number): boolean {
    return [...this.#priorities.keys()].some((each) => each < priority)
  }

  add(slot: number, info: PodInfo): void {
    const slots = this.#slotsByNamespace.get(info.namespace) ?? new Map<PodInfo, number>()
    this.#slotsByNamespace.set(info.namespace, slots.set(info, slot))
    this.#change(slot, info, 1)
  }

  remove(slot: number, info: PodInfo): void {
    const slots = this.#slotsByNamespace.get(info.namespace)
    slots?.delete(info)
    if (slots?.size === 0) this.#slotsByNamespace.delete(info.namespace)
    this.#change(slot, info, -1)
  }

  /** Invalidates the counters that depend on namespace labels. */
  namespaceChanged(): void {
    for (const [key, { byNamespaceLabels }] of [...this.#counters.entries()]) if (byNamespaceLabels) this.#counters.delete(key)
  }

  #change(slot: number, info: PodInfo, by: 1 | -1): void {
    const withPriority = (this.#priorities.get(info.priority) ?? 0) + by
    if (withPriority > 0) this.#priorities.set(info.priority, withPriority)
    else this.#priorities.delete(info.priority)
    this.#bySelector.change(slot, info, by)
    for (const namespace of [info.namespace, anyNamespace])
      for (const counter of this.#countersByNamespace.get(namespace) ?? []) if (counter.matches(info)) bump(counter, slot, by)
    for (const kind of heldKinds) for (const term of info.terms[kind]) this.#changeHeld(kind, term, slot, by)
  }

  #changeHeld(kind: HeldKind, term: PodTerm, slot: number, by: 1 | -1): void {
    const namespace = namespaceOf(term)
    const held = this.#held[kind].get(namespace) ?? new Map<string, HeldTerm>()
    const entry = held.get(term.text) ?? { term, kind, counts: new Int32Array(slot + 1), total: 0 }
    bump(entry, slot, by)
    entry.total += by
    if (entry.total === 0) held.delete(term.text)
    else held.set(term.text, entry)
    if (held.size === 0) this.#held[kind].delete(namespace)
    else this.#held[kind].set(namespace, held)
  }

  #counter(key: string, terms: readonly PodTerm[]): Counts {
    const known = this.#counters.get(key)
    if (known) return known
    const all = this.#all()
    const matches = (info: PodInfo): boolean => terms.every((term) => termMatches(term, info, this.#labelsOf))
    const byNamespaceLabels = terms.some(({ namespaceSelector }) => namespaceSelector !== nothing)
    const namespace = terms[0] ? namespaceOf(terms[0]) : anyNamespace
    const counter: Counter = { counts: new Int32Array(all.length), matches, byNamespaceLabels, namespace }
    for (const [podNamespace, slots] of this.#slotsByNamespace) {
      if (namespace !== anyNamespace && namespace !== podNamespace) continue
      for (const [info, slot] of slots) if (matches(info)) bump(counter, slot, 1)
    }
    this.#counters.set(key, counter)
    this.#countersByNamespace.set(namespace, (this.#countersByNamespace.get(namespace) ?? new Set<Counter>()).add(counter))
    return counter
  }

  #forget(counter: Counter): void {
    const counters = this.#countersByNamespace.get(counter.namespace)
    counters?.delete(counter)
    if (counters?.size === 0) this.#countersByNamespace.delete(counter.namespace)
  }
}

/** Returns the only namespace in which the term can match, or `anyNamespace`. */
function namespaceOf({ namespaces, namespaceSelector }: PodTerm): string {
  const [only = anyNamespace] = namespaceSelector === nothing && namespaces.size === 1 ? namespaces : []
  return only
}
