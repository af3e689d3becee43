import { findCondition } from '../../../api/conditions.js'
import { keyOf } from '../../../api/object.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import type { Check, Finding } from '../../findings/check.js'
import { processSubject, subjectOf } from '../../objects/subject.js'
import { podsText } from '../../objects/workloads.js'
import { named } from '../../objects/lookups.js'
import { controlPlaneNodes, flagsOf, staticPodOn, staticPods } from './components.js'
import { leaseAges } from './leases.js'

const duties = {
  'kube-controller-manager': 'Deployments get no pods, endpoints are not updated, and failed nodes are not detected',
  'kube-scheduler': 'new pods are not scheduled',
}
/** Within twice the lease duration, another candidate or the restarted leader acquires the Lease. */
const termSecondsMin = 15
const termsMax = 2

/** Finds expired leader Leases. It skips clusters that lack them (EKS, GKE), and components that run without leader election. */
export const leaders: Check = {
  id: 'leaders',
  area: 'control-plane',
  title: 'a scheduler or controller manager without an active leader',
  explanation: {
    reads: 'The Leases of the scheduler and the controller manager, and their pods.',
    manually: 'Check that each Lease has a holder and a recent renewTime.',
    commands: ['kubectl get leases kube-scheduler kube-controller-manager -n kube-system -o yaml'],
  },
  async run(cluster) {
    const [leases, ages] = await Promise.all([cluster.list(resources.leases), leaseAges(cluster)])
    return Object.entries(duties).flatMap(([component, duty]): Finding | [] => {
      const lease = named(leases, component, 'kube-system')
      const candidates = staticPods(cluster, component)
      if (!lease || candidates.some((pod) => flagsOf(pod).get('leader-elect') === 'false')) return []
      const { leaseDurationSeconds = 0, holderIdentity: holder } = lease.spec ?? {}
      const silentMs = ages.get(keyOf(lease)) ?? 0
      if (silentMs < Math.max(leaseDurationSeconds, termSecondsMin) * termsMax * 1000) return []
      const age = humanDuration(silentMs)
      const waiting = component === 'kube-scheduler' ? cluster.pods.filter(isPodActive).filter(isUnprocessed) : []
      const [first, ...others] = waiting
      return {
        cause: `${component} has had no leader for ${age}: ${duty}`,
        about: [subjectOf('Lease', lease), ...waiting.map((pod) => subjectOf('Pod', pod))],
        // Name the pod on every control plane node, so that a missing manifest explains this finding too.
        because: [...controlPlaneNodes(staticPods(cluster)).map((node) => staticPodOn(node, component)), processSubject('store')],
        // The Lease alone is no proof, because its holder's clock may be behind.
        confidence: first ? 'certain' : 'likely',
        symptom: 'status',
        evidence: [
          `Lease kube-system/${component} was last renewed ${age} ago${holder ? ` by ${holder}` : ' and has no holder'}`,
          ...(first ? [`${podsText([first, ...others])}: not yet processed by a scheduler`] : []),
        ],
        remedy: candidates[0]
          ? 'Read its log.'
          : `On the control plane nodes, check /etc/kubernetes/manifests/${component}.yaml and whether its container is running.`,
        commands: candidates.slice(0, 1).map(({ metadata }) => sh`kubectl logs -n kube-system ${metadata.name}`),
      }
    })
  },
}

/** Returns whether a pod lacks the PodScheduled condition, which a working scheduler sets on every pod that it cannot place. */
function isUnprocessed(pod: Pod): boolean {
  const { nodeName, schedulerName = 'default-scheduler' } = pod.spec ?? {}
  return !nodeName && schedulerName === 'default-scheduler' && !findCondition(pod, 'PodScheduled')
}
