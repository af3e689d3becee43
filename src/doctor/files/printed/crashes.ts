/** One crash is one cause, although a pasted text has it as the status of each replica, and again as a log. */
import type { SavedLogs } from '../../../copy/read/logs.js'
import { stemOf } from '../../checks/application/evicted.js'
import type { ClusterExamination } from '../../context/cluster-examination.js'
import type { Found } from '../../findings/check.js'
import type { Subject } from '../../objects/subject.js'

/** Returns the crashed pods that a pasted log is about: those that its command names, or else the replicas of the only such workload. */
export function crashedWithLog(crashes: readonly Subject[], { texts }: SavedLogs): readonly Subject[] {
  const named = crashes.filter(({ namespace, name }) => [...texts.keys()].some((key) => key.startsWith(`${namespace}/${name}/`)))
  const workloads = new Set((texts.size > 0 ? named : crashes).map(stemOf))
  if (named.length === 0 && workloads.size > 1) return []
  return crashes.filter((pod) => workloads.has(stemOf(pod))).map(({ kind, namespace, name }) => ({ kind, namespace, name }))
}

/** Lets the failure in the log take the place of the bare status of those pods. */
export function asLogOf(examination: ClusterExamination, pods: readonly Subject[]): ClusterExamination {
  return { ...examination, found: examination.found.map((each) => ({ ...each, because: [...(each.because ?? []), ...pods] })) }
}

/** Makes a crash without a reason the effect of a replica's crash that has one. */
export function withReplicasLinked(found: readonly Found[]): readonly Found[] {
  const isCrash = ({ check }: Found): boolean => check === 'crash-loop'
  const explained = found.filter((each) => isCrash(each) && !each.isFallback).flatMap(({ about }) => about)
  return found.map((finding) => {
    if (!isCrash(finding) || !finding.isFallback) return finding
    const own = new Set(finding.about.map(stemOf))
    const replicas = explained.filter((pod) => pod.kind === 'Pod' && own.has(stemOf(pod)))
    return { ...finding, because: [...(finding.because ?? []), ...replicas] }
  })
}
