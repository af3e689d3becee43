/** Follows the pods of failed nodes through their eviction and replacement. */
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

interface Owner {
  lost: number
  /** The UIDs of the pods that it had at the time of the failure. */
  readonly known: ReadonlySet<string | undefined>
}

export class LostPods {
  readonly #pods: Pod[] = []
  readonly #owners = new Map<string, Owner>()

  add(node: string, { cache }: Picture): void {
    for (const pod of cache.podsOn(node)) {
      if (isMirrorPod(pod) || pod.metadata.deletionTimestamp || toleranceMs(pod, unreachable) === Number.POSITIVE_INFINITY) continue
      this.#pods.push(pod)
      if (fateOf(pod) !== 'moves') continue
      const uid = controllerOf(pod)?.uid ?? ''
      const owner = this.#owners.get(uid) ?? { lost: 0, known: new Set(cache.podsOf(uid).map(({ metadata }) => metadata.uid)) }
      this.#owners.set(uid, owner)
      owner.lost++
    }
  }

  steps({ cache }: Picture, { isNotReady, hasRecovered }: { readonly isNotReady: boolean; readonly hasRecovered: boolean }): Step[] {
    if (this.#pods.length === 0) return []
    const remaining = this.#pods.filter((pod) => {
      const { uid, deletionTimestamp } = cache.pods.get(keyOf(pod))?.metadata ?? {}
      return uid === pod.metadata.uid && !deletionTimestamp
    })
    const evicted = this.#pods.length - remaining.length
    const eviction: Step = {
      id: 'eviction',
      kind: 'reaction',
      title: `Kubernetes evicts ${counted(this.#pods.length, 'pod')}`,
      setting: settingOf(cache, 'kube-apiserver', 'default-unreachable-toleration-seconds', '300'),
      phase: remaining.length === 0 ? 'done' : hasRecovered ? 'skipped' : isNotReady ? 'running' : 'upcoming',
      dueAtMs: nextEvictionMs(remaining, cache),
      detail: evicted > 0 && remaining.length > 0 ? `${evicted} evicted so far.` : undefined,
    }
    const { lost, replaced } = this.#replacements(cache)
    if (lost === 0) return [eviction]
    const phase = replaced === lost ? 'done' : hasRecovered ? 'skipped' : evicted > 0 ? 'running' : 'upcoming'
    const title = `${counted(lost, 'replacement pod')} ${lost === 1 ? 'becomes' : 'become'} ready`
    return [
      eviction,
      { id: 'replacement', kind: 'reaction', title, phase, detail: phase === 'running' ? `${replaced} ready so far.` : undefined },
    ]
  }

  #replacements(cache: ApiCache): { lost: number; replaced: number } {
    const total = { lost: 0, replaced: 0 }
    for (const [uid, { lost, known }] of this.#owners) {
      total.lost += lost
      total.replaced += Math.min(lost, cache.podsOf(uid).filter((pod) => !known.has(pod.metadata.uid) && isReady(pod)).length)
    }
    return total
  }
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
