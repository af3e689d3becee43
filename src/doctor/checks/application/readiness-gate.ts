import { findCondition, isConditionTrue } from '../../../api/conditions.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { conditionAgeMs } from '../../objects/age.js'
import type { Check } from '../../findings/check.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { podFindings, type PodProblem } from '../../findings/conclusion.js'

/** Load balancers take a minute or two to register a new target. */
const reportAfterMs = 3 * 60_000

/** Finds pods whose containers are all ready, but that wait for a controller to set a readiness gate (KEP-580). */
export const readinessGate: Check = {
  id: 'readiness-gate',
  area: 'application',
  title: 'pods that are not ready only because of a readiness gate',
  explanation: {
    reads: 'Pods.',
    manually: 'Look for a readiness gate whose condition is missing or not True.',
    commands: ['kubectl describe pod POD -n NAMESPACE'],
  },
  run: (cluster) => podFindings(cluster.pods.filter(isPodActive).flatMap((pod) => closedGates(cluster, pod))),
}

function closedGates({ nowMs, ownerText }: Snapshot, pod: Pod): readonly PodProblem[] {
  const waitedMs = conditionAgeMs(nowMs, pod, 'ContainersReady')
  if (!isConditionTrue(pod, 'ContainersReady') || waitedMs < reportAfterMs) return []
  return (pod.spec?.readinessGates ?? []).flatMap(({ conditionType: gate }) => {
    const { status, reason, message } = findCondition(pod, gate) ?? {}
    if (status === 'True') return []
    const state = [status ?? 'not set', reason, message].filter(Boolean).join(', ')
    return {
      pod,
      cause: `${ownerText(pod)} is not ready: its readiness gate ${gate} ${status ? 'is not True' : 'has never been set'}`,
      observed: `all containers have been ready for ${humanDuration(waitedMs)} (${gate}: ${state})`,
      remedy: 'Find the controller that sets this condition, often a load balancer controller. Check that it is running, and read its log.',
    }
  })
}
