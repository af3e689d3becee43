/** Tracks the Services that have changed since the last sync, and the trigger times. A failed sync puts its changes back. */
import { keyOf, type KubeObject } from '../api/object.js'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import { serviceNameLabel, triggerTimeAnnotation } from '../api/well-known.js'

export interface TakenChanges {
  readonly keys: ReadonlySet<string>
  readonly triggeredMs: readonly number[]
}

/** A bound for the times that are kept while syncs fail. */
const triggersMax = 10_000

export class PendingChanges {
  #keys = new Set<string>()
  #triggeredMs: number[] = []
  services = 0
  slices = 0

  addService(object: KubeObject): void {
    this.#keys.add(keyOf(object))
    this.services++
  }

  /** `old` is undefined for an added or deleted slice. Trigger times before `sinceMs` predate this process and are not measured. */
  addSlice(slice: EndpointSlice, old: EndpointSlice | undefined, sinceMs: number): void {
    const key = serviceKeyOf(slice)
    if (key) this.#keys.add(key)
    const before = old && serviceKeyOf(old)
    if (before) this.#keys.add(before)
    this.slices++
    const trigger = slice.metadata.annotations?.[triggerTimeAnnotation]
    if (!trigger || trigger === old?.metadata.annotations?.[triggerTimeAnnotation]) return
    const atMs = Date.parse(trigger)
    if (atMs >= sinceMs && this.#triggeredMs.length < triggersMax) this.#triggeredMs.push(atMs)
  }

  addAll(keys: Iterable<string>): void {
    for (const key of keys) this.#keys.add(key)
  }

  take(): TakenChanges {
    const taken = { keys: this.#keys, triggeredMs: this.#triggeredMs }
    this.#keys = new Set()
    this.#triggeredMs = []
    this.services = 0
    this.slices = 0
    return taken
  }

  giveBack({ keys, triggeredMs }: TakenChanges): void {
    this.addAll(keys)
    this.#triggeredMs = [...triggeredMs, ...this.#triggeredMs].slice(0, triggersMax)
  }
}

/** Returns the "namespace/name" of a slice's Service, or undefined if the slice lacks the label. */
export function serviceKeyOf({ metadata }: EndpointSlice): string | undefined {
  const name = metadata.labels?.[serviceNameLabel]
  return name ? `${metadata.namespace}/${name}` : undefined
}
