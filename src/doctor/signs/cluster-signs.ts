/** Collects the signs of a cluster. Call it after the checks, because it includes all logs and objects that they have read. */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { isPartOfCluster } from '../checks/application/logged-failures.js'
import { workloadLogs } from '../checks/application/workload-logs.js'
import type { ReadLog } from '../logs/read.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { subjectOf } from '../objects/subject.js'
import { clipped } from '../objects/text.js'
import { distinctBy, lastRunOf, statusesOf, statusOf } from '../objects/workloads.js'
import { eventSigns } from './event-signs.js'
import { logSigns } from './log-signs.js'
import { merged, msOf, type Sign } from './sign.js'
import { statusSigns } from './status-signs.js'

/** A source that cannot be evaluated is reported as not checked. Like the signs themselves, that changes no verdict. */
export async function clusterSigns(cluster: Snapshot): Promise<readonly Sign[]> {
  const results = await Promise.allSettled([containerSigns, eventSigns, statusSigns].map(async (signsOf) => signsOf(cluster)))
  for (const result of results)
    if (result.status === 'rejected')
      cluster.skipped.push({ check: 'evidence', why: clipped(`cannot list all evidence: ${messageOf(result.reason)}`) })
  return merged(results.flatMap((result) => (result.status === 'fulfilled' ? result.value : [])))
}

async function containerSigns(cluster: Snapshot): Promise<readonly Sign[]> {
  const workloads = (await unlessFailed(workloadLogs(cluster))) ?? []
  // The checks read neither native sidecars nor the ready containers of a failing pod.
  const examined = workloads.flatMap(({ pods: [pod], isReady, digests }) => (isReady && digests.length === 0 ? [] : pod))
  // Nor do they read the old pods that still serve while a rollout fails.
  const failing = new Set(workloads.flatMap(({ isReady, owner }) => (isReady ? [] : owner)))
  const serving = distinctBy(
    (cluster.known.pods ?? []).filter((pod) => isReady(pod) && failing.has(cluster.ownerText(pod))),
    cluster.ownerText,
  )
  await Promise.all([...examined, ...serving].flatMap((pod) => runningContainers(pod).map((name) => cluster.logOf(pod, name))))
  const logs = distinctBy(await cluster.logsRead(), (log) => `${keyOf(log.pod)} ${log.container} ${isOfLastRun(log)}`)
  return logs.flatMap((log) => {
    const { pod, container, digest } = log
    const status = statusOf(pod, container)
    const origin = {
      subject: cluster.workloadOf(pod),
      pods: [subjectOf('Pod', pod)],
      container,
      startedMs: msOf((isOfLastRun(log) ? lastRunOf(status) : status?.state?.running)?.startedAt),
      isOfComponent: isPartOfCluster(pod),
      isOfFailedRun: isOfLastRun(log) || !(status?.ready ?? isReady(pod)),
    }
    return logSigns(digest, origin, cluster.nowMs)
  })
}

function runningContainers(pod: Pod): readonly string[] {
  return statusesOf(pod).flatMap(({ name, state }) => (state?.running ? name : []))
}

/** While a container waits to restart, its current log is also that of its last run. */
function isOfLastRun({ pod, container, previous }: ReadLog): boolean {
  return previous || statusOf(pod, container)?.state?.waiting !== undefined
}
