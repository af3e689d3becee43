import { findCondition } from '../../api/conditions.js'
import type { Pod, Service } from '../../api/types/core-v1.js'

interface ServiceState {
  readonly service: string
  readonly pods: ReadonlyMap<string, string>
}

/**
 * Computes the last-change-trigger-time of a Service: the time of the earliest change since the previous sync. Call `forget` when a Service
 * is deleted.
 */
export class TriggerTimeTracker {
  readonly #known = new Map<string, ServiceState>()

  /** Returns the trigger time, or undefined if no timestamp has changed. */
  observe(key: string, service: Service, pods: readonly Pod[]): string | undefined {
    const before = this.#known.get(key)
    const created = service.metadata.creationTimestamp ?? ''
    const times = new Map<string, string>()
    let earliest: string | undefined
    const note = (time: string, past: string | undefined) => {
      if (isLater(time, past) && (earliest === undefined || isLater(earliest, time))) earliest = time
    }
    for (const pod of pods) {
      const time = findCondition(pod, 'Ready')?.lastTransitionTime
      if (!time) continue
      times.set(pod.metadata.name ?? '', time)
      note(time, before?.pods.get(pod.metadata.name ?? ''))
    }
    note(created, before?.service)
    this.#known.set(key, { service: created, pods: times })
    return before ? earliest : created || undefined
  }

  forget(key: string): void {
    this.#known.delete(key)
  }
}

function isLater(time: string, than: string | undefined): boolean {
  return than === undefined || Date.parse(time) > Date.parse(than)
}
