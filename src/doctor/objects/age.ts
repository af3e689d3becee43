import { findCondition } from '../../api/conditions.js'
import type { KubeObject } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'

/** The longest time that a normal startup takes. */
export const startMs = 3 * 60_000

/** Returns the milliseconds since an API timestamp. A missing timestamp counts as infinitely old. */
export function msSince(nowMs: number, time: string | undefined): number {
  return time ? nowMs - Date.parse(time) : Number.POSITIVE_INFINITY
}

/** Returns the time of the last change outside the status, or the creation time if managedFields records none. */
export function changedAt({ metadata }: KubeObject): string | undefined {
  const changes = (metadata.managedFields ?? []).flatMap(({ subresource, time }) => (subresource !== 'status' && time ? [time] : []))
  return changes.sort().at(-1) ?? metadata.creationTimestamp
}

export function ageMs(nowMs: number, { metadata }: KubeObject): number {
  return msSince(nowMs, metadata.creationTimestamp)
}

/** Returns the time since a condition last changed, or the pod's age if it lacks the condition. */
export function conditionAgeMs(nowMs: number, pod: Pod, type: string): number {
  return msSince(nowMs, findCondition(pod, type)?.lastTransitionTime ?? pod.metadata.creationTimestamp)
}

/** Returns whether the object is neither being deleted nor freshly changed. It is often applied shortly before those that it names. */
export function isSettled({ nowMs }: { readonly nowMs: number }, object: KubeObject, graceMs = 60_000): boolean {
  return !object.metadata.deletionTimestamp && msSince(nowMs, changedAt(object)) > graceMs
}
