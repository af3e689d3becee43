/** Follows the pods of failed nodes through their eviction or deletion, and their replacement. */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { isMirrorPod } from '../../api/pods/pod-state.js'
import type { Pod, Taint } from '../../api/types/core-v1.js'
import { unreachableTaint } from '../../api/well-known.js'
import { counted } from '../../base/counted.js'
import { controllerOf } from '../../api/owner.js'
import { evictionDelayMs } from '../../controllers/taint-eviction/delay.js'
import type { Step } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import type { Picture } from '../view/picture.js'
import { fateOf } from '../view/pods.js'
import { settingOf } from './settings.js'

const unreachable: Taint = { key: unreachableTaint, effect: 'NoExecute' }

/** "deleted" means that a user or the pod's controller removed it before Kubernetes evicted it. */
type Fate = 'remaining' | 'evicted' | 'deleted'

interface LostPod {
  readonly pod: Pod
  fate: Fate
}

interface Owner {
  readonly lost: LostPod[]
  /** The UIDs of the pods that it had at the time of the failure. */
  readonly known: ReadonlySet<string | undefined>
}

interface NodeState {
  readonly isNotReady: boolean
  readonly hasRecovered: boolean
}

export class LostPods {
  readonly #pods: LostPod[] = []
  readonly #owners = new Map<string, Owner>()

  add(node: string, { cache }: Picture): void {
    for (const pod of cache.podsOn(node)) {
      if (isMirrorPod(pod) || pod.metadata.deletionTimestamp || toleranceMs(pod, unreachable) === Number.POSITIVE_INFINITY) continue
      const lost: LostPod = { pod, fate: 'remaining' }
      this.#pods.push(lost)
      if (fateOf(pod) !== 'moves') continue
      const uid = controllerOf(pod)?.uid ?? ''
      const owner = this.#owners.get(uid) ?? { lost: [], known: new Set(cache.podsOf(uid).map(({ metadata }) => metadata.uid)) }
      this.#owners.set(uid, owner)
      owner.lost.push(lost)
    }
  }

  steps({ cache }: Picture, node: NodeState): Step[] {
    if (this.#pods.length === 0) return []
    for (const lost of this.#pods) if (lost.fate === 'remaining') lost.fate = observedFate(lost.pod, cache)
    return [this.#removal(cache, node), ...this.#replacement(cache, node)]
  }

  #removal(cache: ApiCache, { isNotReady, hasRecovered }: NodeState): Step {
    const step = { id: 'eviction', kind: 'reaction' } as const
    const remaining = podsWith('remaining', this.#pods)
    const evicted = podsWith('evicted', this.#pods).length
    const deleted = podsWith('deleted', this.#pods).length
    const deletion = `${counted(deleted, 'pod')} ${deleted === 1 ? 'is' : 'are'} deleted before an eviction`
    if (deleted === this.#pods.length) return { ...step, title: deletion, phase: 'done' }
    const details = [evicted > 0 && remaining.length > 0 && `${evicted} evicted so far.`, deleted > 0 && `${deletion}.`]
    return {
      ...step,
      title: `Kubernetes evicts ${counted(remaining.length + evicted, 'pod')}`,
      setting: settingOf(cache, 'kube-apiserver', 'default-unreachable-toleration-seconds', '300'),
      phase: remaining.length === 0 ? 'done' : hasRecovered ? 'skipped' : isNotReady ? 'running' : 'upcoming',
      dueAtMs: nextEvictionMs(remaining, cache),
      detail: details.filter(Boolean).join(' ') || undefined,
    }
  }

  #replacement(cache: ApiCache, { hasRecovered }: NodeState): Step[] {
    let [waiting, due, ready] = [0, 0, 0]
    for (const [uid, { lost, known }] of this.#owners) {
      const created = cache.podsOf(uid).filter(({ metadata }) => !known.has(metadata.uid))
      const remaining = podsWith('remaining', lost).length
      // A scale-down deletes pods too, so a deleted pod's replacement counts only once it exists.
      const replaced = Math.min(lost.length - remaining, Math.max(podsWith('evicted', lost).length, created.length))
      waiting += remaining
      due += replaced
      ready += Math.min(replaced, created.filter(isReady).length)
    }
    const expected = waiting + due
    if (expected === 0) return []
    const phase = ready === expected ? 'done' : hasRecovered ? 'skipped' : due > 0 ? 'running' : 'upcoming'
    const title = `${counted(expected, 'replacement pod')} ${expected === 1 ? 'becomes' : 'become'} ready`
    return [{ id: 'replacement', kind: 'reaction', title, phase, detail: phase === 'running' ? `${ready} ready so far.` : undefined }]
  }
}

function observedFate(pod: Pod, cache: ApiCache): Fate {
  const { uid, deletionTimestamp } = cache.pods.get(keyOf(pod))?.metadata ?? {}
  if (uid === pod.metadata.uid && !deletionTimestamp) return 'remaining'
  return cache.wasEvicted(pod) ? 'evicted' : 'deleted'
}

function podsWith(fate: Fate, pods: readonly LostPod[]): Pod[] {
  return pods.filter((each) => each.fate === fate).map(({ pod }) => pod)
}

function nextEvictionMs(pods: readonly Pod[], cache: ApiCache): number | undefined {
  let nextMs = Number.POSITIVE_INFINITY
  for (const pod of pods)
    for (const taint of cache.nodes.get(pod.spec?.nodeName ?? '')?.spec?.taints ?? [])
      if (taint.effect === 'NoExecute' && taint.timeAdded) nextMs = Math.min(nextMs, Date.parse(taint.timeAdded) + toleranceMs(pod, taint))
  return Number.isFinite(nextMs) ? nextMs : undefined
}

function toleranceMs({ spec }: Pod, taint: Taint): number {
  return evictionDelayMs([taint], spec?.tolerations ?? []) ?? Number.POSITIVE_INFINITY
}
