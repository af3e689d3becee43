import { isPodActive } from '../../../api/pods/pod-state.js'
import { labelSelectorOf } from '../../../api/selectors/label.js'
import type { Pod, TopologySpreadConstraint } from '../../../api/types/core-v1.js'
import type { Check, Finding } from '../../findings/check.js'
import { kubectlOn } from '../../objects/kubectl.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { inNamespace } from '../../objects/lookups.js'
import { labelsText } from '../network/services.js'

/** Finds topology spread constraints that count no pod. The scheduler accepts them, and they have no effect. */
export const spreadSelector: Check = {
  id: 'spread-selector',
  area: 'application',
  title: 'topology spread constraints whose labelSelector matches no pods',
  explanation: {
    reads: 'Pods and workloads.',
    manually: "Compare the labelSelector of each topology spread constraint with the pods' labels.",
    commands: ['kubectl get pod POD -n NAMESPACE -o yaml'],
  },
  run({ pods, workloadOf, ownerText }) {
    const constrained = pods.filter((pod) => isPodActive(pod) && pod.spec?.topologySpreadConstraints?.length)
    return grouped(constrained, ownerText).flatMap((group): Finding | [] => {
      const [pod] = group
      const idle = pod.spec?.topologySpreadConstraints?.find((each) => !countsPods(each, pod, pods))
      if (!idle || group.length < 2) return []
      const problem = idle.labelSelector
        ? `its labelSelector ${labelSelectorOf(idle.labelSelector).text} matches no pods`
        : 'it has no labelSelector'
      return {
        cause: `the topology spread constraint of ${ownerText(pod)} for ${idle.topologyKey} has no effect: ${problem}`,
        about: [{ ...workloadOf(pod), kind: 'Spread' }],
        evidence: [`${podsText(group)}: ${labelsText(pod.metadata.labels ?? {})}`],
        remedy: "Set the constraint's labelSelector to the labels of the pods.",
        commands: [kubectlOn('edit', workloadOf(pod))],
        isRisk: true,
      }
    })
  },
}

function countsPods({ labelSelector }: TopologySpreadConstraint, own: Pod, pods: readonly Pod[]): boolean {
  const { matches } = labelSelectorOf(labelSelector)
  return matches(own.metadata.labels) || inNamespace(pods, own.metadata.namespace).some(({ metadata }) => matches(metadata.labels))
}
