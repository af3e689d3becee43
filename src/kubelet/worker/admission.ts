import type { Pod } from '../../api/types/core-v1.js'
import { type Admission, refusalOf, shortageOf } from '../pods/admission.js'
import { isCritical, yieldsTo } from '../pods/critical.js'
import { shareOf } from '../pods/node-usage.js'
import { preempted } from '../pods/preemption.js'
import type { Verdict } from '../pods/status.js'
import type { PodRecord } from './pod-record.js'

/** The failure of a pod that was preempted for a critical pod. */
export const preemption: Verdict = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  disruption: 'Pod was preempted by Kubelet to accommodate a critical pod.',
}

/** Admits or rejects a pod. If a critical pod lacks resources, it returns the pods to preempt. */
export function admissionOf(
  admission: Admission,
  host: PodRecord['host'],
  records: Iterable<PodRecord>,
): { readonly podFailure?: Verdict | undefined; readonly leaving?: readonly string[] } {
  const { pod, isStatic } = admission
  const podFailure = refusalOf(admission)
  if (!podFailure || !(isStatic || isCritical(pod))) return { podFailure }
  const shortage = shortageOf(admission)
  if (shortage.size === 0) return { podFailure }
  const other = refusalOf({ ...admission, isGivenRoom: true })
  if (other) return { podFailure: other }
  const occupants = [...records].filter((record) => record.host === host && record.admitted && !record.podFailure && mayGo(record, pod))
  const leaving = preempted(
    occupants.map((record) => ({ uid: record.uid, pod: record.pod, share: shareOf(record.pod) })),
    shortage,
  )
  if (leaving) return { leaving: leaving.map(({ uid }) => uid) }
  const missing = [...shortage].map(([name, amount]) => `(res: ${name}, q: ${amount}), `).join('')
  const message = `Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [${missing}]`
  return { podFailure: { reason: 'UnexpectedAdmissionError', message } }
}

function mayGo({ isStatic, pod }: PodRecord, critical: Pod): boolean {
  return !isStatic && yieldsTo(pod, critical)
}
