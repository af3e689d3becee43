import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import type { Finding } from '../../check.js'
import { schedulerSubjects, subjectOf } from '../../subject.js'
import { grouped, podsText } from '../../workloads.js'

export const defaultScheduler = 'default-scheduler'
const [schedulerItself, schedulerLease] = schedulerSubjects

/** Reports the pods that no scheduler has processed, with one finding for each scheduler name. */
export function unseenFindings(unseen: readonly Pod[]): readonly Finding[] {
  return grouped(unseen, schedulerOf).map((group) => {
    const scheduler = schedulerOf(group[0])
    const isDefault = scheduler === defaultScheduler
    return {
      cause: isDefault
        ? 'kube-scheduler is not scheduling new pods'
        : `no scheduler named ${scheduler} is scheduling the pods that specify it`,
      about: [...(isDefault ? [schedulerItself] : []), ...group.map((pod) => subjectOf('Pod', pod))],
      because: isDefault ? [schedulerLease] : [],
      evidence: [`${podsText(group)}: no node assigned and no PodScheduled condition`],
      remedy: isDefault
        ? 'Check that it is running, and read its log.'
        : sh`Start that scheduler, or remove schedulerName: ${scheduler} from the pod spec.`,
      commands: isDefault ? ['kubectl logs -n kube-system -l component=kube-scheduler'] : [],
    }
  })
}

const schedulerOf = ({ spec }: Pod) => spec?.schedulerName ?? defaultScheduler
