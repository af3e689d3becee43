/** Names the spread constraint, pod affinity term or host port behind the scheduler's message, which only counts nodes. */
import { isPodActive } from '../../../api/pods/pod-state.js'
import { nothing } from '../../../api/selectors/label.js'
import { nodeSelectorMatcher, requiredNodeMatcher } from '../../../api/selectors/node.js'
import type { Node, PersistentVolume, Pod, TopologySpreadConstraint } from '../../../api/types/core-v1.js'
import { scaledValue } from '../../../controllers/common/int-or-percent.js'
import { PodInfo } from '../../../scheduler/cache/pod-info.js'
import type { PodTerm } from '../../../scheduler/cache/pod-term.js'
import { kubectlOn } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { inNamespace, named } from '../../objects/lookups.js'
import { blockingTaints, type WaitingPod } from './node-fit.js'
import { hostPortsOf } from './room.js'

/** Returns the rule between pods that the scheduler's message refers to, if any. */
export function brokenRule(cluster: Snapshot, pod: WaitingPod, message: string): Conclusion | undefined {
  const info = new PodInfo(pod)
  const unlabeled = missingTopology(info, cluster.nodes)
  if (unlabeled) return unlabeled
  const companion = message.includes('match pod affinity rules') ? missingCompanion(cluster, info) : undefined
  if (companion) return companion
  const spread = message.includes('match pod topology spread constraints') ? unreachableSpread(pod, cluster.nodes) : undefined
  if (spread) return spread
  if (message.includes('anti-affinity rules')) return excludingTerm(cluster, info)
  if (!message.includes('free ports')) return undefined
  // Trust the message, because the pod that holds the port may be in a namespace that the user cannot read.
  return {
    why: `another pod holds its host port ${hostPortsOf(info).join(' or ')}`,
    remedy: 'Find that pod, which may be in another namespace. Remove it, or use another port.',
    commands: ['kubectl get pods -A -o custom-columns=NAMESPACE:.metadata.namespace,NAME:.metadata.name,PORTS:..hostPort'],
  }
}

/** Returns a conclusion if pods that must stay apart share a volume that only one node has. A new node would not help them. */
export function confinedVolume(nodes: readonly Node[], volumes: readonly PersistentVolume[], message: string): Conclusion | undefined {
  if (!/anti-affinity rules|topology spread constraints/.test(message)) return undefined
  for (const volume of volumes) {
    const { accessModes = [], nodeAffinity, hostPath, local } = volume.spec ?? {}
    const mode = accessModes.find((each) => each.endsWith('Many'))
    if (!mode || !nodeAffinity?.required || !(hostPath || local)) continue
    const [node, ...others] = nodes.filter(nodeSelectorMatcher(nodeAffinity.required))
    if (!node || others.length > 0) continue
    return {
      why: `its ${mode} volume ${volume.metadata.name} is a directory on ${node.metadata.name}, which an anti-affinity or spread constraint excludes`,
      remedy: 'Let the pods run on one node by making that rule preferred, or move the data to a volume that every node can reach.',
    }
  }
  return undefined
}

const domainsOf = (nodes: readonly Node[], key: string): readonly string[] => [
  ...new Set(nodes.flatMap(({ metadata }) => metadata.labels?.[key] ?? [])),
]

const requiredSpread = ({ spec }: Pod): readonly TopologySpreadConstraint[] =>
  (spec?.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule')

const scheduledIn = ({ pods }: Snapshot, namespace: string): readonly PodInfo[] =>
  inNamespace(pods, namespace).flatMap((pod) => (pod.spec?.nodeName && isPodActive(pod) ? [new PodInfo(pod)] : []))

const termAgainst = (owner: PodInfo, other: PodInfo): PodTerm | undefined =>
  owner.terms.antiAffinity.find(({ selector }) => selector.matches(other.labels))

function missingTopology({ pod, terms }: PodInfo, nodes: readonly Node[]): Conclusion | undefined {
  const rule = [...requiredSpread(pod), ...terms.affinity].find(({ topologyKey }) => domainsOf(nodes, topologyKey).length === 0)
  if (!rule) return undefined
  return {
    why: `its ${'maxSkew' in rule ? 'topology spread constraint' : 'pod affinity'} has the topologyKey ${rule.topologyKey}, and no node has that label`,
    remedy: 'Correct the topologyKey, or label the nodes.',
    commands: ['kubectl get nodes --show-labels'],
  }
}

function missingCompanion(cluster: Snapshot, { namespace, terms }: PodInfo): Conclusion | undefined {
  const local = terms.affinity.filter((each) => [...each.namespaces].join() === namespace && each.namespaceSelector === nothing)
  const term = local.find(({ selector }) => !scheduledIn(cluster, namespace).some(({ labels }) => selector.matches(labels)))
  if (!term) return undefined
  return {
    why: `its pod affinity requires a pod with the labels ${term.selector.text} in namespace ${namespace}, and no node runs one`,
    remedy:
      'Start that pod, or correct the labelSelector of the podAffinity term. For a pod in another namespace, set namespaces in the term.',
  }
}

/** Returns a conclusion if minDomains, or a domain that the pod cannot use, holds the minimum of a spread constraint at zero. */
function unreachableSpread(pod: WaitingPod, nodes: readonly Node[]): Conclusion | undefined {
  const selected = nodes.filter(requiredNodeMatcher(pod.spec))
  const usable = selected.filter((node) => blockingTaints(pod, node).length === 0)
  for (const { topologyKey, minDomains = 1, maxSkew, nodeTaintsPolicy } of requiredSpread(pod)) {
    const open = domainsOf(usable, topologyKey)
    const domains = nodeTaintsPolicy === 'Honor' ? open : domainsOf(selected, topologyKey)
    if (domains.length < minDomains)
      return {
        why: `its topology spread constraint has minDomains ${minDomains}, but ${topologyKey} has only ${domains.length} values`,
        remedy: `Each domain gets at most maxSkew (${maxSkew}) pods. Lower minDomains to ${domains.length}, or add nodes in other domains.`,
      }
    const closed = domains.find((domain) => !open.includes(domain))
    if (closed)
      return {
        why: `its topology spread constraint counts ${topologyKey}=${closed}, where every node has an untolerated taint`,
        remedy: `Set nodeTaintsPolicy: Honor in the constraint, so that tainted nodes do not count toward its maxSkew ${maxSkew}.`,
        because: selected.filter(({ metadata }) => metadata.labels?.[topologyKey] === closed).map((node) => subjectOf('Node', node)),
      }
  }
  return undefined
}

/** Names the required anti-affinity term, of this pod or of a running one, that excludes the pod. */
function excludingTerm(cluster: Snapshot, pod: PodInfo): Conclusion | undefined {
  for (const other of scheduledIn(cluster, pod.namespace)) {
    const own = termAgainst(pod, other)
    const term = own ?? termAgainst(other, pod)
    if (!term) continue
    const labels = term.selector.text || 'any labels'
    return {
      why: own
        ? `its required pod anti-affinity excludes every ${term.topologyKey} that has a pod with ${labels}, such as ${other.name}`
        : `the required pod anti-affinity of pod ${other.name} keeps pods with ${labels} out of its ${term.topologyKey}`,
      remedy: 'No other node fits. Add a node, run fewer replicas, narrow the labelSelector, or make the anti-affinity preferred.',
    }
  }
  return undefined
}

/** Describes the resource that, according to the scheduler, the pod cannot share with another pod of its own workload. */
function conflictOf(pod: PodInfo, message: string): string | undefined {
  const term = termAgainst(pod, pod)
  if (term && message.includes('anti-affinity rules')) return `its pod anti-affinity allows one pod per ${term.topologyKey}`
  if (message.includes('free ports')) return `the old pods hold its hostPort ${hostPortsOf(pod).join(', ')}`
  return message.includes('ReadWriteOncePod') ? 'the old pod holds its ReadWriteOncePod PersistentVolumeClaim' : undefined
}

/** Returns a conclusion if the old pods of a Deployment keep the new pod off every node, and the strategy never removes one first. */
export function rolloutDeadlock({ known, workloadOf }: Snapshot, pod: Pod, message: string): Conclusion | undefined {
  const conflict = conflictOf(new PodInfo(pod), message)
  const workload = workloadOf(pod)
  if (workload.kind !== 'Deployment' || !conflict) return undefined
  const { spec, status } = named(known.deployments, workload.name, workload.namespace) ?? {}
  const { replicas = 1, strategy } = spec ?? {}
  const { maxUnavailable = '25%' } = strategy?.rollingUpdate ?? {}
  const isSurging = (status?.replicas ?? 0) > replicas && (status?.readyReplicas ?? 0) >= replicas
  if (!isSurging || scaledValue(maxUnavailable, replicas, 'down') > 0) return undefined
  return {
    why: `${conflict}, and maxUnavailable (${maxUnavailable}) lets the rollout remove no old pod`,
    remedy: 'Let the rollout remove an old pod first.',
    commands: [`${kubectlOn('patch', workload)} -p '{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}'`],
  }
}
