/** Chooses one log for each workload, including those that look healthy. Many applications stay ready while all their requests fail. */
import { isReady } from '../../../api/conditions.js'
import { isMirrorPod, isPodActive } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { startMs } from '../../objects/age.js'
import { startedMs } from '../../objects/used-objects.js'
import { type Digest, recurringTemplates, unresolvedEntries } from '../../logs/digest.js'
import { isTrouble, type LogEntry } from '../../logs/entries.js'
import { tailLines } from '../../reads/logs.js'
import { perRun } from '../../snapshot/per-run.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { grouped } from '../../objects/workloads.js'
import { failingDigests, isFailing } from './containers.js'
import { sampleOf } from './log-sample.js'

/** The pods of one workload that fail, or its ready pods. The ready pod that logs the most errors comes first. */
export interface WorkloadLog {
  readonly pods: readonly [Pod, ...Pod[]]
  /** The workload, as "Deployment shop/web". */
  readonly owner: string
  readonly isReady: boolean
  /** The logs of the first pod's containers. It is empty for a ready workload outside the sample. */
  readonly digests: readonly Digest[]
  /** The entries that describe the present: all of a failing pod, and the last and the recurring ones of a ready pod. */
  readonly current: readonly LogEntry[]
}

/** The number of last entries that are current. A ready pod has recovered from a single error that more entries have followed. */
const recentEntries = 3

/** Returns every failing or ready workload, with the logs of all that fail and of a sample of the others. */
export const workloadLogs = perRun(readLogs)

async function readLogs(cluster: Snapshot): Promise<readonly WorkloadLog[]> {
  const { ownerText, nowMs } = cluster
  const isSteady = (pod: Pod): boolean => isReady(pod) && (!isFailing(pod) || nowMs - startedMs(pod) > startMs)
  const unsteady = cluster.pods.filter((pod) => isFailing(pod) && !isSteady(pod))
  const covered = new Set(unsteady.filter(isPodActive).map(ownerText))
  const steady = cluster.pods.filter((pod) => isPodActive(pod) && !isMirrorPod(pod) && !covered.has(ownerText(pod)))
  const sample = await sampleOf(cluster, grouped(steady, ownerText))
  const failing = grouped(unsteady, ownerText).map(async (pods): Promise<WorkloadLog> => {
    const digests = await failingDigests(cluster, pods[0])
    return {
      pods,
      owner: ownerText(pods[0]),
      isReady: false,
      digests,
      current: digests.flatMap(({ entries }) => entries.slice(-tailLines)),
    }
  })
  const ready = grouped(steady, ownerText).map(async (pods): Promise<WorkloadLog> => {
    const read = await Promise.all(pods.filter((pod) => sample.has(pod)).map((pod) => readPod(cluster, pod)))
    const { pod = pods[0], digests = [] } = read.sort((a, b) => b.errors - a.errors)[0] ?? {}
    const recurring = digests.flatMap((digest) => recurringTemplates(digest, nowMs)).map(({ latest }) => latest)
    const current = [...new Set([...recurring, ...digests.flatMap((digest) => unresolvedEntries(digest, recentEntries))])]
    return { pods: [pod, ...pods.filter((each) => each !== pod)], owner: ownerText(pod), isReady: true, digests, current }
  })
  return Promise.all([...failing, ...ready])
}

async function readPod(cluster: Snapshot, pod: Pod): Promise<{ pod: Pod; digests: readonly Digest[]; errors: number }> {
  const digests = await Promise.all((pod.spec?.containers ?? []).map(({ name }) => cluster.logOf(pod, name)))
  return { pod, digests, errors: digests.flatMap(({ entries }) => entries.slice(-tailLines)).filter(isTrouble).length }
}

/** Returns the last lines of all containers. */
export const linesOf = ({ digests }: WorkloadLog): readonly string[] => digests.flatMap(({ lines }) => lines)
