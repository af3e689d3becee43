/** Separates the restarts of a container from those of its node. */
import { groupBy } from '../../../api/lists.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { ContainerStatus, Pod } from '../../../api/types/core-v1.js'
import { ageMs, startMs } from '../../objects/age.js'
import { perRun } from '../../snapshot/per-run.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { lastRunOf, type PodContainer } from '../../objects/workloads.js'

/** A container often fails once more after a reboot, while the servers that it needs are starting. */
const restartsPerReboot = 2

/** A reboot or a request to stop ends a container with one of these codes. */
export const rebootCodes: ReadonlySet<number> = new Set([0, 143, 255])
/** The containers of a node stop in stages, each with a grace period. */
const shutdownMs = 30_000
/** The times in a container's status are whole seconds. */
const instantMs = 1_000

const podsByNode = perRun((cluster) => groupBy(cluster.pods, ({ spec }) => spec?.nodeName))

/** Returns the number of restarts that the reboots of the container's node cannot explain. */
export function ownRestarts(cluster: Snapshot, { pod, status }: Pick<PodContainer, 'pod' | 'status'>): number {
  const restarts = status?.restartCount ?? 0
  return restarts && Math.max(0, restarts - restartsPerReboot * rebootsSince(cluster, pod))
}

/** A reboot restarts every container, so the steadiest container of another workload that is as old bounds their number. */
function rebootsSince(cluster: Snapshot, pod: Pod): number {
  const witnesses = (podsByNode(cluster).get(pod.spec?.nodeName) ?? []).filter(
    (each) =>
      each.status?.phase === 'Running' &&
      ageMs(cluster.nowMs, each) > ageMs(cluster.nowMs, pod) - startMs &&
      cluster.ownerText(each) !== cluster.ownerText(pod),
  )
  const counts = witnesses.flatMap(({ status }) => status?.containerStatuses ?? []).map(({ restartCount }) => restartCount)
  return counts.length > 0 ? Math.min(...counts) : 0
}

/** Returns whether the container's last run ended together with that of a node agent, as in a reboot, an upgrade or `restart-components`. */
export function wasStoppedWithItsNode(cluster: Snapshot, { pod, status }: Pick<PodContainer, 'pod' | 'status'>): boolean {
  const [startedMs, stoppedMs] = [Date.parse(lastRunOf(status)?.startedAt ?? ''), stoppedAtMs(status)]
  // A container that ends as soon as it starts was not stopped.
  if (!(stoppedMs - startedMs > instantMs)) return false
  const agents = (podsByNode(cluster).get(pod.spec?.nodeName) ?? []).filter(
    (each) => isNodeAgent(each) && cluster.ownerText(each) !== cluster.ownerText(pod),
  )
  const statuses = agents.flatMap((agent) => agent.status?.containerStatuses ?? [])
  return statuses.map(stoppedAtMs).some((ms) => ms >= startedMs && Math.abs(ms - stoppedMs) <= shutdownMs)
}

/** Applications are no witnesses, because two that were deployed together can also exit together. */
function isNodeAgent(pod: Pod): boolean {
  const { namespace, ownerReferences = [] } = pod.metadata
  return namespace === 'kube-system' && (isMirrorPod(pod) || ownerReferences.some(({ kind }) => kind === 'DaemonSet'))
}

/** Returns NaN unless the last run ended with one of `rebootCodes`. */
function stoppedAtMs(status: ContainerStatus | undefined): number {
  const lastRun = lastRunOf(status)
  return lastRun && rebootCodes.has(lastRun.exitCode) ? Date.parse(lastRun.finishedAt ?? '') : Number.NaN
}
