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
}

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
  readonly #counters = new LRUCache<string, Counter>({ max: countersMax })
  readonly #bySelector = new SelectorCounts()
  readonly #held: Readonly<Record<HeldKind, Map<string, HeldTerm>>> = {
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
    return this.#counter(`t\0${term.text}`, term.namespaceSelector !== nothing, (info) => termMatches(term, info, this.#labelsOf))
  }

  /** Counts the pods that match all of the terms. */
  matchingTerms(terms: readonly PodTerm[]): Counts {
    const [only] = terms
    if (only && terms.length === 1) return this.matchingTerm(only)
    const byLabels = terms.some(({ namespaceSelector }) => namespaceSelector !== nothing)
    return this.#counter(`a\0${terms.map(({ text }) => text).join('\n')}`, byLabels, (info) =>
      terms.every((term) => termMatches(term, info, this.#labelsOf)),
    )
  }

  /** Counts the pods in a namespace that match a selector, excluding terminating pods. */
  matchingSelector(namespace: string, selector: Selector): Counts {
    return this.#bySelector.matching(namespace, selector, this.#all().length)
  }

  /** Returns the distinct terms of one kind that assigned pods declare. */
  held(kind: HeldKind): Iterable<HeldTerm> {
    return this.#held[kind].values()
  }

  hasHeld(kind: HeldKind): boolean {
    return this.#held[kind].size > 0
  }

  add(slot: number, info: PodInfo): void {
    this.#change(slot, info, 1)
  }

  remove(slot: number, info: PodInfo): void {
    this.#change(slot, info, -1)
  }

  /** Invalidates the counters that depend on namespace labels. */
  namespaceChanged(): void {
    for (const [key, { byNamespaceLabels }] of [...this.#counters.entries()]) if (byNamespaceLabels) this.#counters.delete(key)
  }

  #change(slot: number, info: PodInfo, by: 1 | -1): void {
    this.#bySelector.change(slot, info, by)
    for (const counter of this.#counters.values()) if (counter.matches(info)) bump(counter, slot, by)
    for (const kind of heldKinds) {
      const terms = info.terms[kind]
      if (terms.length === 0) continue
      const held = this.#held[kind]
      for (const term of terms) {
        let entry = held.get(term.text)
        if (!entry) held.set(term.text, (entry = { term, kind, counts: new Int32Array(slot + 1), total: 0 }))
        bump(entry, slot, by)
        entry.total += by
        if (entry.total === 0) held.delete(term.text)
      }
    }
  }

  #counter(key: string, byNamespaceLabels: boolean, matches: (info: PodInfo) => boolean): Counts {
    const known = this.#counters.get(key)
    if (known) return known
    const all = this.#all()
    const counter: Counter = { counts: new Int32Array(all.length), matches, byNamespaceLabels }
    for (const [slot, pods] of all.entries()) for (const info of pods) if (matches(info)) bump(counter, slot, 1)
    this.#counters.set(key, counter)
    return counter
  }
}
