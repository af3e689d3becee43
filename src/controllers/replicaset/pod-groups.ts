/**
 * Counts each owner's pods in groups that a reconcile treats alike. The counts follow the pod events, so a ReplicaSet with 100,000 pods
 * does not have to read all of them for each burst of creates and each status update.
 */
import { isReady } from '../../api/conditions.js'
import { controllerOf } from '../../api/owner.js'
import { isPodFinished, readySinceMs } from '../../api/pods/pod-state.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { InformerHandler } from '../../client/informer.js'

/** Pods with the same labels, readiness and stage of termination. */
export interface PodGroup {
  /** A pod that has, or once had, the properties of the group. */
  readonly pod: Pod
  readonly count: number
}

export function countPods(groups: readonly PodGroup[], isCounted: (pod: Pod) => boolean = () => true): number {
  return groups.reduce((sum, { pod, count }) => (isCounted(pod) ? sum + count : sum), 0)
}

interface Counter {
  readonly ownerUid: string
  readonly key: string
  readonly pod: Pod
  count: number
}

export class PodGroups implements InformerHandler<Pod> {
  readonly #ownerKind: string
  readonly #byOwner = new Map<string, Map<string, Counter>>()
  /** The counter of each pod, by UID. A deletion event can show a state in which the pod was never counted. */
  readonly #byPod = new Map<string | undefined, Counter>()

  constructor(ownerKind: string) {
    this.#ownerKind = ownerKind
  }

  /** Returns the groups of the pods that an owner controls. Later events do not change the result. */
  of(ownerUid: string): readonly PodGroup[] {
    return Array.from(this.#byOwner.get(ownerUid)?.values() ?? [], ({ pod, count }) => ({ pod, count }))
  }

  onAdd(pod: Pod): void {
    const owner = controllerOf(pod)
    if (owner?.kind !== this.#ownerKind) return
    const counters = this.#byOwner.get(owner.uid) ?? new Map<string, Counter>()
    const key = groupKey(pod)
    const counter = counters.get(key) ?? { ownerUid: owner.uid, key, pod, count: 0 }
    counter.count++
    this.#byOwner.set(owner.uid, counters.set(key, counter))
    this.#byPod.set(pod.metadata.uid, counter)
  }

  onUpdate(pod: Pod): void {
    this.onDelete(pod)
    this.onAdd(pod)
  }

  onDelete({ metadata }: Pod): void {
    const counter = this.#byPod.get(metadata.uid)
    this.#byPod.delete(metadata.uid)
    if (!counter || --counter.count > 0) return
    const counters = this.#byOwner.get(counter.ownerUid)
    counters?.delete(counter.key)
    if (counters?.size === 0) this.#byOwner.delete(counter.ownerUid)
  }
}

function groupKey(pod: Pod): string {
  const { labels, deletionTimestamp } = pod.metadata
  return JSON.stringify([labels, Boolean(deletionTimestamp), isPodFinished(pod), isReady(pod), readySinceMs(pod)])
}
