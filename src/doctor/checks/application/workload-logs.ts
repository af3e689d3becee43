/** Reads the logs of workloads that look healthy. Many applications stay ready while every request that they make fails. */
import { isReady } from '../../../api/conditions.js'
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import type { ClusterView } from '../../cluster-view.js'
import { unresolvedLines } from '../../log-entries.js'
import { subjectText } from '../../subject.js'
import { grouped, isActivePod, workloadOf } from '../../workloads.js'
import { failingLog, isFailing } from './containers.js'

/** The pods of one workload that fail, or all its pods if none does. */
export interface WorkloadLog {
  readonly pods: readonly [Pod, ...Pod[]]
  /** The workload, as "Deployment shop/web". */
  readonly owner: string
  readonly isReady: boolean
  /** The last lines of each container of the first pod. It is empty for a ready workload outside the sample. */
  readonly logs: readonly (readonly string[])[]
}

/** Bounds the log requests for ready pods on a large cluster. */
const sampleMax = 40

/** Returns every failing or ready workload, with the logs of all that fail and of a sample of the others. */
export async function workloadLogs(cluster: ClusterView): Promise<readonly WorkloadLog[]> {
  const workload = await workloadOf(cluster)
  const ownerOf = (pod: Pod) => subjectText(workload(pod))
  const all = grouped(await cluster.list(resources.pods), ownerOf)
  const failing = grouped(all.flat().filter(isFailing), ownerOf).map(async (pods) => {
    return { pods, owner: ownerOf(pods[0]), isReady: false, logs: [await failingLog(cluster, pods[0])] }
  })
  // The selected namespace comes first. Pods with a ServiceAccount of their own are the most likely to use the API.
  const rank = ([{ metadata, spec }]: WorkloadLog['pods']) =>
    (metadata.namespace === cluster.namespace ? 0 : 2) + Number(spec?.serviceAccountName === 'default')
  const ready = all
    .filter((pods) => !pods.some(isFailing) && isReady(pods[0]) && isActivePod(pods[0]) && !isMirrorPod(pods[0]))
    .sort((a, b) => rank(a) - rank(b))
    .map(async (pods, index) => {
      const containers = index < sampleMax ? (pods[0].spec?.containers ?? []) : []
      const logs = await Promise.all(containers.map(({ name }) => cluster.lastLines(pods[0], name)))
      return { pods, owner: ownerOf(pods[0]), isReady: true, logs }
    })
  return Promise.all([...failing, ...ready])
}

/** Returns the lines that describe the present. For a ready pod, these are its last `count`, without handled errors or rejected clients. */
export const currentLines = (workload: WorkloadLog, count: number): readonly string[] =>
  workload.isReady ? workload.logs.flatMap((log) => unresolvedLines(log, count)) : workload.logs.flat()
