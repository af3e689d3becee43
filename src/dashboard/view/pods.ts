import { isReady } from '../../api/conditions.js'
import { isMirrorPod } from '../../api/pods/pod-state.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { PlacedPod } from '../../availability/what-if.js'
import { controllerOf } from '../../api/owner.js'
import type { PodView } from '../model.js'

/** Returns the first pods. Those that are not ready come first, and system pods last. */
export function podViews(pods: readonly Pod[], limit: number): PodView[] {
  const rank = (pod: PodView): number => (pod.isReady ? 2 : 0) + (pod.namespace === 'kube-system' ? 1 : 0)
  return pods
    .map(podView)
    .toSorted((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name))
    .slice(0, limit)
}

function podView(pod: Pod): PodView {
  const { namespace = '', name = '', deletionTimestamp } = pod.metadata
  return { namespace, name, state: podState(pod), isReady: isReady(pod) && !deletionTimestamp }
}

/** Returns one word, such as "Running" or "CrashLoopBackOff". */
export function podState(pod: Pod): string {
  if (pod.metadata.deletionTimestamp) return 'Terminating'
  const { phase = 'Pending', reason, initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {}
  const problem = [...initContainerStatuses, ...containerStatuses]
    .map(({ state }) => state?.waiting?.reason ?? (state?.terminated?.exitCode ? (state.terminated.reason ?? 'Error') : undefined))
    .find(Boolean)
  return problem ?? reason ?? (phase === 'Running' && !isReady(pod) ? 'NotReady' : phase)
}

/** Returns what becomes of a pod whose node is lost. */
export function fateOf(pod: Pod): PlacedPod['fate'] {
  const kind = controllerOf(pod)?.kind
  if (isMirrorPod(pod) || kind === 'DaemonSet') return 'stays'
  if (kind === undefined) return 'lost'
  return kind === 'StatefulSet' ? 'waits' : 'moves'
}
