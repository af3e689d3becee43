import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { Finding } from '../../check.js'
import { type Subject, subjectOf } from '../../subject.js'
import { grouped, podsText } from '../../workloads.js'

const defaultScheduler = 'default-scheduler'
const schedulerItself: Subject = { kind: 'Component', namespace: '', name: 'kube-scheduler' }
const schedulerLease: Subject = { kind: 'Lease', namespace: 'kube-system', name: 'kube-scheduler' }

/** Pods that no scheduler has looked at, one finding for each scheduler that they wait for. */
export function unseenFindings(unseen: readonly Pod[]): readonly Finding[] {
  return grouped(unseen, schedulerOf).map((group) => {
    const scheduler = schedulerOf(group[0])
    const isDefault = scheduler === defaultScheduler
    return {
      cause: isDefault
        ? 'no scheduler looks at new pods: kube-scheduler is not at work'
        : `no scheduler named ${scheduler} looks at the pods that ask for it`,
      about: [...(isDefault ? [schedulerItself] : []), ...group.map((pod) => subjectOf('Pod', pod))],
      because: isDefault ? [schedulerLease] : [],
      evidence: [`${podsText(group)}: no node, and no condition PodScheduled`],
      remedy: isDefault
        ? 'See whether it runs and what it says: kubectl logs -n kube-system -l component=kube-scheduler'
        : sh`Start that scheduler, or take schedulerName: ${scheduler} out of the pod's spec.`,
    }
  })
}

const schedulerOf = ({ spec }: Pod) => spec?.schedulerName ?? defaultScheduler
