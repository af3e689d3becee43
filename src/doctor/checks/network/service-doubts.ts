/** Weighs a doubtful setting of a Service. Its clients may all be outside the cluster, where no log shows that they fail. */
import type { ServiceWithPods } from '../../../dependencies/graph.js'
import { changedAt, msSince } from '../../objects/age.js'
import type { SymptomKind } from '../../findings/check.js'
import type { Snapshot } from '../../snapshot/snapshot.js'

/** After this time, its users would have noticed that a Service does not work. */
const recentMs = 60 * 60_000

/**
 * Returns a symptom if two of three signs agree: the Service is new or newly changed, it is the main way to its workload, and a passing
 * probe shows which port the pods serve instead.
 */
export function confirmation(cluster: Snapshot, { service, pods }: ServiceWithPods, isProbed: boolean): SymptomKind | undefined {
  const isRecent = msSince(cluster.nowMs, changedAt(service)) < recentMs
  const isExposed = service.spec?.type === 'NodePort' || service.spec?.type === 'LoadBalancer'
  const isMain = isExposed || pods.some((pod) => cluster.workloadOf(pod).name.endsWith(service.metadata.name ?? ''))
  return [isRecent, isMain, isProbed].filter(Boolean).length >= 2 ? 'setting' : undefined
}
