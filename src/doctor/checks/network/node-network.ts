import { findCondition, isReady } from '../../../api/conditions.js'
import { groupBy } from '../../../api/lists.js'
import { keyOf } from '../../../api/object.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import type { Node, NodeCondition, Pod } from '../../../api/types/core-v1.js'
import { targetNode } from '../../../controllers/daemonset/daemon-pods.js'
import { ageMs, msSince } from '../../objects/age.js'
import type { Check, Finding } from '../../findings/check.js'
import { logCommand } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { machineSubject, networkSubject, nodeSubject, specSubject, subjectOf } from '../../objects/subject.js'
import { firstFew } from '../../objects/text.js'
import { grouped, podsText } from '../../objects/workloads.js'
import { nodesInTransit } from '../node/in-transit.js'
import { bringsNetwork, servedBy } from './addons/addons.js'

/** A node that joins gets its network from a pod, which has to start there first. */
const startMs = 60_000

/** Finds nodes without a pod network or without Services, and the pods that should provide them there. */
export const nodeNetwork: Check = {
  id: 'node-network',
  area: 'network',
  title: 'nodes whose pod network or kube-proxy is not working',
  explanation: {
    reads: 'Nodes and the pods of the network add-ons.',
    manually: "Check the node's conditions, and that its kube-proxy and pod network pods are ready.",
    commands: ['kubectl describe node NODE', 'kubectl get pods -A -o wide'],
  },
  run(cluster) {
    const inTransit = nodesInTransit(cluster)
    const nodes = cluster.nodes.filter(({ metadata }) => !inTransit.has(metadata.name))
    const providers = cluster.pods
      .filter((pod) => isPodActive(pod) && !isReady(pod) && ageMs(cluster.nowMs, pod) > startMs)
      .filter((pod) => cluster.workloadOf(pod).kind === 'DaemonSet' && (isProxy(pod) || providesNetwork(pod)))
    // Keep the order of the nodes, because pod names are random.
    const providersOn = (some: readonly Node[]) => some.flatMap((node) => providers.filter((pod) => targetNode(pod) === node.metadata.name))
    return [...groupBy(nodes, (node) => networkErrorOf(node, cluster.nowMs))].flatMap(([error, group]) => {
      if (error) return withoutNetwork(group, error, providersOn(group).filter(providesNetwork))
      // Skip the nodes that are down, because all their pods are unready.
      return grouped(providersOn(group.filter(isReady)), cluster.ownerText).map((pods) => withoutProvider(cluster, pods))
    })
  },
}

/** Returns the network error from the kubelet or the route controller. The kubelet reports it only in a message, not as a reason. */
function networkErrorOf(node: Node, nowMs: number): string | undefined {
  const [unavailable, ready] = [findCondition(node, 'NetworkUnavailable'), findCondition(node, 'Ready')]
  const isOld = (condition: NodeCondition) => msSince(nowMs, condition.lastTransitionTime) > startMs
  if (unavailable?.status === 'True' && isOld(unavailable)) return unavailable.message || unavailable.reason || 'NetworkUnavailable'
  const lacksNetwork = ready?.status === 'False' && ready.message?.includes('runtime network not ready')
  return lacksNetwork && isOld(ready) ? ready.message : undefined
}

const providesNetwork = ({ spec }: Pod): boolean => spec !== undefined && bringsNetwork(spec)

const isProxy = ({ metadata }: Pod): boolean =>
  metadata.namespace === 'kube-system' && (metadata.labels?.['k8s-app'] ?? metadata.name ?? '').startsWith('kube-proxy')

function withoutNetwork(nodes: readonly Node[], error: string, providers: readonly Pod[]): Finding {
  const names = nodes.map(({ metadata }) => metadata.name ?? '')
  const [pod] = providers
  return {
    cause: `${nodesText(names)} no pod network`,
    about: nodes.map((node) => subjectOf('Node', node)),
    because: [
      ...providers.map((each) => subjectOf('Pod', each)),
      ...names.flatMap((name) => [networkSubject('PodNetwork', name), networkSubject('NetworkAgent', name)]),
    ],
    evidence: [error, ...(pod ? [`network plugin pod ${keyOf(pod)} is not ready`] : [])],
    remedy: pod
      ? "Read the network plugin's log."
      : 'Install a network plugin such as Cilium, Calico or Flannel, or check that its DaemonSet runs on the node.',
    commands: [pod ? logCommand(pod) : 'kubectl get daemonsets -A'],
  }
}

function withoutProvider(cluster: Snapshot, pods: readonly [Pod, ...Pod[]]): Finding {
  const [first] = pods
  const names = pods.map((pod) => targetNode(pod) ?? '')
  const effect = isProxy(first) ? 'Service changes are not applied there' : 'no add-on maintains the pod network there'
  return {
    cause: `${nodesText(names)} no working ${cluster.workloadOf(first).name}, so ${effect}`,
    about: names.flatMap((name) => [nodeSubject(name), ...servedBy(isProxy(first) ? 'proxy' : 'network', [name])]),
    because: pods.flatMap((pod) => [subjectOf('Pod', pod), specSubject(subjectOf('Pod', pod)), machineSubject(pod.spec?.nodeName ?? '')]),
    evidence: [`${podsText(pods)}: not ready`],
    remedy: "Read the pod's log.",
    commands: [logCommand(first)],
  }
}

const nodesText = (names: readonly string[]): string =>
  names.length === 1 ? `node ${names[0]} has` : `${names.length} nodes (${firstFew(names)}) have`
