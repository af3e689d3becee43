/** Rejects a copy that would never come to rest, because its controllers would keep creating pods. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { QuorateError } from '../../base/errors.js'

/** The size of the largest cluster that Kubernetes supports (kubernetes.io/docs/setup/best-practices/cluster-large). */
const podsMax = 150_000

interface Counts {
  readonly replicas?: number
  readonly minReplicas?: number
  readonly parallelism?: number
  readonly completions?: number
}

/** Throws BadSource if the workloads among `objects` request more pods than the limit. */
export function checkPodLimit(source: string, objects: readonly UnknownObject[]): void {
  // A ReplicaSet repeats the request of its Deployment, and an autoscaler that of its target.
  const repeats = (object: UnknownObject): boolean =>
    object.kind === 'HorizontalPodAutoscaler' || (object.metadata.ownerReferences ?? []).some(({ kind }) => kind === 'Deployment')
  const total = objects.reduce((sum, object) => sum + (repeats(object) ? 0 : requestedPods(object)), 0)
  const [largest] = objects.filter((object) => requestedPods(object) > 0).sort((a, b) => requestedPods(b) - requestedPods(a))
  if (!largest || Math.max(total, requestedPods(largest)) <= podsMax) return
  throw new QuorateError('BadSource', `the workloads in ${source} request more than ${podsMax} pods, which is the limit of a copy`, {
    remedy: `Reduce their replicas. The largest request is that of ${largest.kind} ${keyOf(largest)}, for ${requestedPods(largest)} pods.`,
  })
}

function requestedPods({ kind, spec }: UnknownObject): number {
  const { replicas = 0, minReplicas = 0, parallelism = 0, completions = Infinity } = (spec ?? {}) as Counts
  switch (kind) {
    case 'Deployment':
    case 'ReplicaSet':
    case 'ReplicationController':
    case 'StatefulSet':
      return replicas
    case 'HorizontalPodAutoscaler':
      return minReplicas
    case 'Job':
      return Math.min(parallelism, completions)
    default:
      return 0
  }
}
