import { allContainers } from '../../api/pods/containers.js'
import { amountOf } from '../../api/resource-usage/amount.js'
import { requiredNodeMatcher, untoleratedTaint } from '../../api/selectors/node.js'
import type { Node, NodeStatus, Pod } from '../../api/types/core-v1.js'
import { osLabel } from '../../api/well-known.js'
import { type NodeUsage, type PodShare, unitsOf } from './node-usage.js'
import type { PodFailure } from './status.js'

export interface Admission {
  readonly pod: Pod
  readonly share: PodShare
  readonly node: Node
  readonly usage: NodeUsage
  /** Static pods are not kept out by taints. */
  readonly isStatic: boolean
  /** True if the pod ran before a kubelet restart. It keeps its devices even before their plugins register again. */
  readonly runs?: boolean
  /** True if preemption frees the resources that the pod needs. */
  readonly isGivenRoom?: boolean
}

/**
 * Returns the reason to reject a pod, or undefined to admit it, like lifecycle.predicateAdmitHandler. It repeats the scheduler's checks,
 * because the pod may have bypassed the scheduler or the node may have changed.
 */
export function admissionFailure(admission: Admission): PodFailure | undefined {
  const { pod, node, usage, share, isStatic } = admission
  const os = node.status?.nodeInfo?.operatingSystem || (node.metadata.labels?.[osLabel] ?? 'linux')
  if ((pod.metadata.labels?.[osLabel] ?? os) !== os)
    return {
      reason: 'PodOSSelectorNodeLabelDoesNotMatch',
      message: "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
    }
  if (pod.spec?.os?.name && pod.spec.os.name !== os)
    return {
      reason: 'PodOSNotSupported',
      message: `Failed to admit pod as the OS field doesn't match node OS`,
    }
  const lacking = admission.isGivenRoom ? undefined : lackingResource(admission)
  if (lacking) return lacking
  if (pod.spec && !requiredNodeMatcher(pod.spec)(node)) return predicateFailed('NodeAffinity')
  if (share.ports.some((port) => usage.isTaken(port))) return predicateFailed('NodePorts')
  const repels = untoleratedTaint(node.spec?.taints, pod.spec?.tolerations, ['NoExecute']) !== undefined
  return !isStatic && repels ? predicateFailed('TaintToleration') : undefined
}

/** A runtime without support for the Strict policy (KEP-3619) would silently add the image's groups. */
export function supplementalGroupsFailure({ spec }: Pod, { features }: Pick<NodeStatus, 'features'>): PodFailure | undefined {
  if (spec?.securityContext?.supplementalGroupsPolicy !== 'Strict' || features?.supplementalGroupsPolicy) return undefined
  return { reason: 'SupplementalGroupsPolicyNotSupported', message: 'SupplementalGroupsPolicy=Strict is not supported in this node' }
}

/** Rejects a pod that would otherwise run without its AppArmor profile. */
export function appArmorFailure({ spec }: Pod, hasAppArmor: boolean): PodFailure | undefined {
  const profiles = [spec, ...allContainers(spec)].map((each) => each?.securityContext?.appArmorProfile?.type ?? 'Unconfined')
  if (hasAppArmor || profiles.every((type) => type === 'Unconfined')) return undefined
  return { reason: 'AppArmor', message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host' }
}

/** kube-scheduler's messages for the same checks. */
const predicates = {
  NodeAffinity: "node(s) didn't match Pod's node affinity/selector",
  NodePorts: "node(s) didn't have free ports for the requested pod ports",
  TaintToleration: "node(s) had taints that the pod didn't tolerate",
}

function predicateFailed(name: keyof typeof predicates): PodFailure {
  return { reason: name, message: `Predicate ${name} failed: ${predicates[name]}` }
}

function lackingResource(admission: Admission): PodFailure | undefined {
  const [first] = shortageOf(admission)
  if (!first) return undefined
  const [name] = first
  const { share, usage, node } = admission
  const [requested, used] =
    name === 'pods' ? [1, usage.podCount] : [share.requests.find(([each]) => each === name)?.[1] ?? 0, usage.used(name)]
  const capacity = capacityOf(node, name)
  const message = `Node didn't have enough resource: ${name}, requested: ${requested}, used: ${used}, capacity: ${capacity}`
  return { reason: `OutOf${name}`, message }
}

/** Returns the amount of each resource that the node lacks for the pod. */
export function shortageOf({ share, node, usage, runs }: Admission): ReadonlyMap<string, number> {
  const { allocatable } = node.status ?? {}
  const missing = new Map<string, number>()
  if (!allocatable) return missing
  const need = (name: string, amount: number) => {
    const lacks = amount - capacityOf(node, name)
    if (lacks > 0) missing.set(name, lacks)
  }
  if (allocatable.pods !== undefined) need('pods', usage.podCount + 1)
  for (const [name, amount] of share.requests) {
    // Ignore resources that the node does not list, such as that of a removed device plugin. Unlisted huge pages do not exist.
    const isUnknown = allocatable[name] === undefined && !name.startsWith('hugepages-')
    if (amount === 0 || isUnknown || (runs && name.includes('/'))) continue
    need(name, usage.used(name) + amount)
  }
  return missing
}

function capacityOf({ status }: Node, name: string): number {
  return unitsOf(name, amountOf(status?.allocatable?.[name]))
}
