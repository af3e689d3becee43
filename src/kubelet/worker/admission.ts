import type { Pod } from '../../api/types/core-v1.js'
import { type Admission, admissionFailure, shortageOf } from '../pods/admission.js'
import { isCritical, isPreemptable } from '../pods/critical.js'
import { shareOf } from '../pods/node-usage.js'
import { podsToPreempt } from '../pods/preemption.js'
import type { PodFailure } from '../pods/status.js'
import type { PodRecord } from './pod-record.js'

/** The failure of a pod that was preempted for a critical pod. */
export const preemption: PodFailure = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  disruption: 'Pod was preempted by Kubelet to accommodate a critical pod.',
}

/** Admits or rejects a pod. If a critical pod lacks resources, it returns the pods to preempt. */
export function admitPod(
  admission: Admission,
  host: PodRecord['host'],
  records: Iterable<PodRecord>,
): { readonly podFailure?: PodFailure | undefined; readonly leaving?: readonly string[] } {
  const { pod, isStatic } = admission
  const podFailure = admissionFailure(admission)
  if (!podFailure || !(isStatic || isCritical(pod))) return { podFailure }
  const shortage = shortageOf(admission)
  if (shortage.size === 0) return { podFailure }
  const other = admissionFailure({ ...admission, isGivenRoom: true })
  if (other) return { podFailure: other }
  const occupants = [...records].filter(
    (record) => record.host === host && record.admitted && !record.podFailure && canPreempt(record, pod),
  )
  const leaving = podsToPreempt(
    occupants.map((record) => ({ uid: record.uid, pod: record.pod, share: shareOf(record.pod) })),
    shortage,
  )
  if (leaving) return { leaving: leaving.map(({ uid }) => uid) }
  const missing = [...shortage].map(([name, amount]) => `(res: ${name}, q: ${amount}), `).join('')
  const message = `Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods to preempt: no set of running pods found to reclaim resources: [${missing}]`
  return { podFailure: { reason: 'UnexpectedAdmissionError', message } }
}

function canPreempt({ isStatic, pod }: PodRecord, critical: Pod): boolean {
  return !isStatic && isPreemptable(pod, critical)
}
