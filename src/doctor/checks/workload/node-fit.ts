/**
 * Explains from API objects why a pod fits no node. It filters the nodes by labels, deliberate taints, size, availability and free
 * resources. The filter that leaves no node is the reason.
 */
import { isReady } from '../../../api/conditions.js'
import { controllerOf } from '../../../api/owner.js'
import { requiredNodeMatcher, untoleratedTaint } from '../../../api/selectors/node.js'
import type { Node, PersistentVolume, Pod, PodSpec, Taint } from '../../../api/types/core-v1.js'
import { controlPlaneLabel, unschedulableTaint } from '../../../api/well-known.js'
import { counted } from '../../../base/counted.js'
import { sh } from '../../../base/shell-word.js'
import { PodInfo } from '../../../scheduler/cache/pod-info.js'
import type { Advice } from '../../findings/check.js'
import { jsonPatch } from '../../objects/kubectl.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { subjectOf } from '../../objects/subject.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { named } from '../../objects/lookups.js'
import { missingLabelText, selectionText } from './missing-label.js'
import { allocatable, hostPortsOf, lacking, requestOf, resourcesOf, shortageText, type Supply } from './room.js'

export type WaitingPod = Pod & { readonly spec: PodSpec }

/** The unfinished pods of each node. */
export type Residents = ReadonlyMap<string | undefined, readonly PodInfo[]>

/** Leaves room in the headline for the symptom. */
const whyMax = 125
const effects = ['NoSchedule', 'NoExecute']
/** Set by Kubernetes itself while a node is out of service. */
const stateTaint = /^node\.(?:cloudprovider\.)?kubernetes\.io\//

/** Returns the nodes that would fit the pod and its bound volumes if they were empty and in service, or why there are none. */
export function eligibleNodes(cluster: Snapshot, pod: WaitingPod, volumes: readonly PersistentVolume[]): readonly Node[] | Conclusion {
  if (cluster.nodes.length === 0) return { why: 'the cluster has no nodes', remedy: 'Add a node.' }
  let selected = cluster.nodes.filter(requiredNodeMatcher(pod.spec))
  if (selected.length === 0) return { why: `no node has ${missingLabelText(pod.spec, cluster.nodes)}`, ...labelAdvice(pod, cluster.nodes) }
  for (const { metadata, spec } of volumes) {
    const required = spec?.nodeAffinity?.required
    const placement = { containers: [], affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } }
    const near = selected.filter(requiredNodeMatcher(placement))
    if (near.length === 0)
      return {
        why: `no eligible node can access PersistentVolume ${metadata.name}, because of the volume's nodeAffinity`,
        remedy: `It requires ${missingLabelText(placement, selected)}. Add such a node, or relax the node selector of the pod. If the affinity is wrong, recreate the PersistentVolume.`,
        commands: [sh`kubectl describe pv ${metadata.name}`],
      }
    selected = near
  }
  const open = selected.filter((node) => deliberateTaints(pod, node).length === 0)
  if (open.length === 0) return untolerated(cluster, pod, selected)
  const info = new PodInfo(pod)
  const large = open.filter((node) => lacking(info, node, allocatable).length === 0)
  if (large.length > 0) return large
  const extended = resourcesOf(info).find((name) => name.includes('/') && open.every((node) => !allocatable(node, name)))
  if (extended)
    return {
      why: `it requests ${extended}, which no node that it can use advertises`,
      remedy: 'Check the name of the resource, and that its device plugin runs on the nodes that have the device.',
    }
  const remedy = missingUnitRemedy(pod) ?? 'Lower the resource requests, or add a larger node.'
  return { why: shortageText(info, open, allocatable, 'the largest node has only'), remedy }
}

/** Returns why none of the eligible nodes can take the pod now, or undefined if one can. */
export function currentMisfit(pod: Pod, eligible: readonly Node[], residents: Residents): Conclusion | undefined {
  const isServing = (node: Node): boolean => blockingTaints(pod, node).length === 0
  const serving = eligible.filter(isServing)
  const because = eligible.filter((node) => !isServing(node)).map((node) => subjectOf('Node', node))
  if (serving.length === 0) return { ...outOfService(eligible), because }
  const info = new PodInfo(pod)
  const podsOn = ({ metadata }: Node): readonly PodInfo[] => residents.get(metadata.name) ?? []
  const free: Supply = (node, name) => podsOn(node).reduce((left, each) => left - requestOf(each, name), allocatable(node, name))
  const roomy = serving.filter((node) => lacking(info, node, free).length === 0)
  if (roomy.length === 0)
    return {
      why: shortageText(info, serving, free, 'the most available on any node is'),
      remedy: 'Add a node, or lower the resource requests. List the requests on each node.',
      commands: ['kubectl describe nodes'],
      because,
    }
  for (const port of hostPortsOf(info)) {
    const holders = roomy.map((node) => podsOn(node).find((each) => hostPortsOf(each).includes(port)))
    if (!holders.every(Boolean)) continue
    const remedy = `On one node, pod ${holders[0]?.key} holds the port. Remove that workload, use another port, or use a Service instead of a hostPort.`
    return { why: `its host port ${port} is in use on every node with enough free resources`, remedy, because }
  }
  return undefined
}

/** Adds the rule that keeps the pod off the other nodes. If that is most of them, the rule is part of the cause. */
export function withExcludedNodes(misfit: Conclusion, pod: WaitingPod, nodes: readonly Node[]): Conclusion {
  const selected = nodes.filter(requiredNodeMatcher(pod.spec))
  const tainted = selected.filter((node) => deliberateTaints(pod, node).some(({ key }) => key !== controlPlaneLabel))
  const count = Math.max(tainted.length, nodes.length - selected.length)
  if (count === 0 || controllerOf(pod)?.kind === 'DaemonSet') return misfit
  const rule = count === tainted.length ? `lack of a toleration for ${taintsText(pod, tainted)}` : selectionText(pod.spec)
  const clause = `${rule} excludes ${counted(count, 'other node')}`
  const why = `${misfit.why}, and its ${clause}`
  if (count > nodes.length / 2 && why.length <= whyMax)
    return { ...misfit, why, remedy: `If the pod may run on the other nodes, change its spec. ${misfit.remedy}` }
  return { ...misfit, remedy: `Its ${clause}. ${misfit.remedy}` }
}

/** Returns the taints of the node that keep the pod off it, including the one that a cordon implies. */
export function blockingTaints(pod: Pod, { spec }: Node): readonly Taint[] {
  const cordon: readonly Taint[] = spec?.unschedulable ? [{ key: unschedulableTaint, effect: 'NoSchedule' }] : []
  return [...cordon, ...(spec?.taints ?? [])].filter((taint) => untoleratedTaint([taint], pod.spec?.tolerations, effects))
}

const deliberateTaints = (pod: Pod, node: Node): readonly Taint[] => blockingTaints(pod, node).filter(({ key }) => !stateTaint.test(key))

/** Describes the first such taint of each node, as in "the taint dedicated=gpu:NoSchedule". */
function taintsText(pod: Pod, nodes: readonly Node[]): string {
  const taints = nodes.flatMap((node) => deliberateTaints(pod, node).slice(0, 1))
  const texts = [...new Set(taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`))]
  return `the ${texts.length === 1 ? 'taint' : 'taints'} ${texts.slice(0, 3).join(', ')}`
}

function untolerated(cluster: Snapshot, pod: WaitingPod, nodes: readonly Node[]): Conclusion {
  const byNode = nodes.map((node) => deliberateTaints(pod, node))
  const chosen = byNode.find(([first]) => first?.key !== controlPlaneLabel) ?? byNode[0] ?? []
  // A toleration that has the key of one of the taints has the wrong value or effect, so quote both.
  const near = pod.spec.tolerations?.find(({ key }) => byNode.flat().some((taint) => taint.key === key))
  const note = near ? `Its toleration for ${near.key} has the value "${near.value ?? ''}" and the effect "${near.effect ?? ''}". ` : ''
  return {
    why: `it does not tolerate ${taintsText(pod, nodes)} on ${namesText(nodes)}`,
    remedy: `${note}If the pod belongs on such a node, add a toleration to its spec. Removing the taint would open the node to every pod.`,
    commands: tolerationCommands(cluster, pod, chosen),
  }
}

/** Returns no command for a workload whose pod spec cannot be changed, such as a Job, or has no known place. */
function tolerationCommands({ known, workloadOf }: Snapshot, pod: Pod, taints: readonly Taint[]): readonly string[] {
  const workload = workloadOf(pod)
  const { kind, name, namespace, group } = workload
  const places = new Map<string, readonly [path: string, PodSpec | undefined]>([
    ['Pod', ['/spec', pod.spec]],
    ['Deployment', ['/spec/template/spec', named(known.deployments, name, namespace)?.spec?.template.spec]],
    ['StatefulSet', ['/spec/template/spec', named(known.statefulSets, name, namespace)?.spec?.template.spec]],
    ['CronJob', ['/spec/jobTemplate/spec/template/spec', named(known.cronJobs, name, namespace)?.spec?.jobTemplate.spec?.template.spec]],
  ])
  const [path, spec] = places.get(kind) ?? []
  if (!spec || group) return []
  const tolerations = taints.map(({ key, value, effect }) => (value ? { key, value, effect } : { key, operator: 'Exists', effect }))
  if (!spec.tolerations) return [jsonPatch(workload, { op: 'add', path: `${path}/tolerations`, value: tolerations })]
  return [jsonPatch(workload, ...tolerations.map((value) => ({ op: 'add' as const, path: `${path}/tolerations/-`, value })))]
}

/** Advises millicores for a CPU request of 100 or more, or with a suffix such as Mi. The API server writes 2000 as 2k. */
function missingUnitRemedy({ spec }: Pod): string | undefined {
  const cpu = spec?.containers
    .map(({ resources }) => resources?.requests?.cpu ?? '')
    .find((value) => /^(?:\d{3,}|\d+(?:k|Mi?))$/.test(value))
  return cpu && `A cpu request of ${cpu} means whole CPUs. For millicores, write ${cpu.replace('k', '000').replace(/Mi?/, '')}m.`
}

function outOfService(nodes: readonly Node[]): Conclusion {
  const why = `${namesText(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${[...new Set(nodes.map(stateOf))].sort().join(' or ')}`
  const cordoned = nodes.find(({ spec }) => spec?.unschedulable)
  if (cordoned) return { why, remedy: 'Make the node schedulable again.', commands: [sh`kubectl uncordon ${cordoned.metadata.name}`] }
  return { why, remedy: "Check the node's conditions.", commands: [sh`kubectl describe node ${nodes[0]?.metadata.name}`] }
}

/** Returns why a node is out of service. A node under pressure is still Ready. */
function stateOf(node: Node): string {
  if (node.spec?.unschedulable) return 'cordoned'
  const short = (node.spec?.taints ?? []).flatMap(({ key }) => /^node\.kubernetes\.io\/(disk|memory|pid)-pressure$/.exec(key)?.[1] ?? [])
  return isReady(node) && short.length > 0 ? `under ${short.join(' and ').replace('pid', 'PID')} pressure` : 'not ready'
}

/** Describes the eligible nodes, as in "node-1, node-2" or "12 nodes (node-1 ...)". */
function namesText(nodes: readonly Node[]): string {
  const names = nodes.map(({ metadata }) => metadata.name)
  return names.length > 3 ? `${names.length} nodes (${names[0]} ...)` : names.join(', ')
}

/** Suggests a label only for a nodeSelector, because an affinity has no single set of labels that satisfies it. */
function labelAdvice(pod: WaitingPod, nodes: readonly Node[]): Advice {
  const { nodeSelector = {}, affinity } = pod.spec
  const tainted = nodes.filter((each) => deliberateTaints(pod, each).some(({ key }) => key !== controlPlaneLabel))
  const note = tainted.length > 0 ? ` On ${namesText(tainted)}, the pod must also tolerate ${taintsText(pod, tainted)}.` : ''
  const remedy = `Correct the nodeSelector or node affinity, or label a node.${note}`
  const node = nodes.find((each) => blockingTaints(pod, each).length === 0)
  const labels = Object.entries(nodeSelector).filter(([key, value]) => node?.metadata.labels?.[key] !== value)
  // Never overwrite a label, and leave the kubelet's own labels to the kubelet.
  const isAddable = labels.every(([key]) => !key.startsWith('kubernetes.io/') && node?.metadata.labels?.[key] === undefined)
  if (!node || !isAddable || affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution)
    return { remedy, commands: ['kubectl get nodes --show-labels'] }
  return { remedy, commands: [sh`kubectl label node ${node.metadata.name} ${labels.map((label) => label.join('='))}`] }
}
