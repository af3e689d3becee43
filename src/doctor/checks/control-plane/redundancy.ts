import { isReady } from '../../../api/conditions.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { quorumMargin } from '../../../availability/tolerance.js'
import type { Check } from '../../findings/check.js'
import { etcdMemberSubject, nodeSubject, type Subject, subjectOf } from '../../objects/subject.js'
import type { Mistake } from '../../findings/conclusion.js'
import { controlPlaneNodes, staticPods } from './components.js'

/** A cluster of one or two nodes is not expected to tolerate a node failure. */
const workersMin = 2

/** Checks the failure tolerance of the control plane and etcd. Managed and external control planes are not evaluated. */
export const redundancy: Check = {
  id: 'redundancy',
  area: 'control-plane',
  title: 'a control plane or etcd cluster that cannot tolerate another node failure',
  explanation: {
    reads: 'Control plane nodes and their pods.',
    manually: 'Count the ready API servers and etcd members. etcd needs more than half of its members.',
    commands: ['kubectl get pods -n kube-system -l tier=control-plane -o wide'],
  },
  run(cluster) {
    const [first, second] = controlPlaneNodes(staticPods(cluster))
    const risk = first && !second ? singlePlane(first, cluster.nodes.length) : etcdRisk(staticPods(cluster, 'etcd'))
    // The finding has no subject, because a lack of redundancy does not explain other problems on the node.
    return risk ? [{ ...risk, about: [], isRisk: true }] : []
  },
}

function singlePlane(node: string, nodes: number): Mistake | undefined {
  if (nodes - 1 < workersMin) return undefined
  return {
    cause: `${node} is the only control plane node in this ${nodes}-node cluster: if it fails, nothing can be changed or scheduled`,
    evidence: [`the control plane's static pods run only on ${node}`],
    remedy: 'Add two more control plane nodes. Until then, back up etcd regularly.',
  }
}

function etcdRisk(members: readonly Pod[]): Mistake | undefined {
  const down = members.filter((pod) => !isReady(pod))
  const names = down.map(({ metadata }) => metadata.name)
  const voters = members.map((pod) => ({ name: pod.spec?.nodeName ?? '', isHealthy: isReady(pod) }))
  const { healthy, total, needed, tolerated } = quorumMargin(voters)
  if (total < 2 || tolerated > 0) return undefined
  return {
    cause: `etcd has ${healthy} of ${total} members ready and needs ${needed} for quorum: one more failure will stop the cluster`,
    because: down.flatMap(explanations),
    evidence: names[0] ? names.map((name) => `${name} is not ready`) : ['an etcd cluster with two members cannot tolerate any failure'],
    remedy: names[0] ? `Fix ${names[0]} first.` : 'Add a third control plane node. Three etcd members tolerate the failure of one.',
  }
}

function explanations(pod: Pod): readonly Subject[] {
  const node = pod.spec?.nodeName
  return [subjectOf('Pod', pod), ...(node ? [nodeSubject(node), etcdMemberSubject(node)] : [])]
}
