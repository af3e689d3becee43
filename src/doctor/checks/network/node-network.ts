import type { Node, NodeCondition, Pod } from '../../../api/types/core-v1.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { isPodReady } from '../../../controllers/common/pods.js'
import type { Check, Finding } from '../../check.js'
import { subjectOf, subjectText } from '../../subject.js'
import { grouped, isToRun, podsText, workloadOf } from '../../workloads.js'
import { ageMs } from '../../age.js'
import { conditionOf } from '../node/nodes.js'

/** A node that joins gets its network from a pod, which has to start there first. */
const startMs = 60_000

/** Nodes without a pod network or without Services, and the pods that should provide them there. */
export const nodeNetwork: Check = {
  id: 'node-network',
  area: 'network',
  title: 'nodes whose pod network or kube-proxy is not working',
  async run(cluster) {
    const [nodes, pods] = await Promise.all([cluster.list(resources.nodes), cluster.list(resources.pods)])
    const workload = await workloadOf(cluster)
    const ill = pods.filter(
      (pod) => isToRun(pod) && !isPodReady(pod) && ageMs(cluster.nowMs, pod) > startMs && workload(pod).kind === 'DaemonSet',
    )
    const providers = ill.filter((pod) => isProxy(pod) || bringsNetwork(pod))
    const silent = nodes.flatMap((node) => {
      const complaint = complaintOf(node, cluster.nowMs)
      return complaint
        ? [{ node, complaint, pods: providers.filter((pod) => bringsNetwork(pod) && nodeOf(pod) === node.metadata.name) }]
        : []
    })
    const halting = providers.flatMap((pod) => {
      const node = nodes.find(({ metadata }) => metadata.name === nodeOf(pod))
      // Of a node that is gone everything is ill.
      const counts = node && isReady(node) && !silent.some((each) => each.node === node)
      return counts ? [{ node, pod }] : []
    })
    return [
      ...grouped(silent, ({ complaint }) => complaint).map(withoutNetwork),
      ...grouped(halting, ({ pod }) => subjectText(workload(pod))).map((group) => withoutProvider(group, workload(group[0].pod).name)),
    ]
  },
}

const isReady = (node: Node) => conditionOf(node, 'Ready')?.status === 'True'

/** What the node, or the controller of its routes, says of its network. The kubelet has no reason of its own for it, only this text. */
function complaintOf(node: Node, nowMs: number): string | undefined {
  const [unavailable, ready] = [conditionOf(node, 'NetworkUnavailable'), conditionOf(node, 'Ready')]
  const isOld = (condition: NodeCondition) => !condition.lastTransitionTime || nowMs - Date.parse(condition.lastTransitionTime) > startMs
  if (unavailable?.status === 'True' && isOld(unavailable)) return unavailable.message || unavailable.reason || 'NetworkUnavailable'
  const isSilent = ready?.status === 'False' && ready.message?.includes('container runtime network not ready')
  return isSilent && isOld(ready) ? ready.message : undefined
}

/** Network plugins put their configuration and programs on the node, whatever they are called. */
const bringsNetwork = ({ spec }: Pod) =>
  Boolean(spec?.hostNetwork) && (spec?.volumes ?? []).some(({ hostPath }) => /\/cni(\/|$)/.test(hostPath?.path ?? ''))

const isProxy = ({ metadata }: Pod) =>
  metadata.namespace === 'kube-system' && (metadata.labels?.['k8s-app'] ?? metadata.name ?? '').startsWith('kube-proxy')

/** A pod of a DaemonSet that is not bound yet names its node in its affinity. */
function nodeOf({ spec }: Pod): string | undefined {
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []
  return spec?.nodeName ?? terms.flatMap(({ matchFields = [] }) => matchFields).find(({ key }) => key === 'metadata.name')?.values?.[0]
}

interface Silent {
  readonly node: Node
  readonly complaint: string
  /** Those that should bring its network. */
  readonly pods: readonly Pod[]
}

function withoutNetwork(group: readonly [Silent, ...Silent[]]): Finding {
  const [{ complaint }] = group
  const pods = group.flatMap((each) => each.pods)
  const [pod] = pods
  return {
    cause: `${nodesText(group)} no pod network`,
    about: group.map(({ node }) => subjectOf('Node', node)),
    because: pods.map((each) => subjectOf('Pod', each)),
    evidence: [complaint, ...(pod ? [`network plugin pod ${pod.metadata.namespace}/${pod.metadata.name} is not ready`] : [])],
    remedy: pod
      ? sh`Read the network plugin's log: kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace} --all-containers`
      : 'Install a network plugin such as Cilium, Calico or Flannel, or check that its DaemonSet runs on the node: kubectl get daemonsets -A',
  }
}

interface Halting {
  readonly node: Node
  readonly pod: Pod
}

function withoutProvider(group: readonly [Halting, ...Halting[]], name: string): Finding {
  const [{ pod }] = group
  const effect = isProxy(pod) ? 'Service changes are not applied there' : 'new pods there might have no network'
  return {
    cause: `${nodesText(group)} no working ${name}, so ${effect}`,
    about: group.map(({ node }) => subjectOf('Node', node)),
    because: group.map((each) => subjectOf('Pod', each.pod)),
    evidence: [`${podsText([pod, ...group.slice(1).map((each) => each.pod)])}: not ready`],
    remedy: sh`Read the pod's log: kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace} --all-containers`,
  }
}

function nodesText(group: readonly { readonly node: Node }[]): string {
  const names = group.map(({ node }) => node.metadata.name)
  return names.length === 1
    ? `node ${names[0]} has`
    : `${names.length} nodes (${names.slice(0, 3).join(', ')}${names.length > 3 ? ' ...' : ''}) have`
}
