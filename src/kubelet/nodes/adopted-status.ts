/** Computes the status of a Node that a user created. Its own values stay, and the description only fills the gaps. */
import { findCondition } from '../../api/conditions.js'
import type { Node, NodeStatus, NodeSystemInfo } from '../../api/types/core-v1.js'
import { healthyStates, type NodeDescription, type NodeState, statusOfNode } from './node-object.js'

/** Returns the kubelet's conditions for the Node. It is always Ready, as in kwok, but keeps any pressure that it reports. */
export function adoptedStates(node: Node): NodeState[] {
  return healthyStates.map((healthy) => {
    const { status, reason = '', message = '' } = findCondition(node, healthy.type) ?? {}
    return status === 'True' || (status === healthy.status && reason) ? { type: healthy.type, status, reason, message } : healthy
  })
}

/** Returns the status to report. */
export function adoptedStatus(description: NodeDescription, node: Node, nowMs: number): NodeStatus {
  const { capacity = {}, allocatable = {}, addresses = [], nodeInfo, declaredFeatures } = node.status ?? {}
  const filled = statusOfNode({ ...description, conditions: () => adoptedStates(node) }, node.status, nowMs)
  const info = givenInfo(nodeInfo)
  const hasIp = addresses.some(({ type }) => type === 'InternalIP')
  const missing = hasIp ? [] : (filled.addresses ?? []).filter(({ type }) => !addresses.some((own) => own.type === type))
  return {
    ...filled,
    capacity: Object.keys(capacity).length > 0 ? capacity : filled.capacity,
    allocatable: Object.keys(allocatable).length > 0 ? allocatable : filled.allocatable,
    addresses: [...addresses, ...missing],
    nodeInfo: { ...description.info, ...info },
    // A real kubelet that declared no features has none.
    declaredFeatures: info.containerRuntimeVersion?.includes('://') ? declaredFeatures : filled.declaredFeatures,
  }
}

/** Returns the fields that are set, except for Quorate's own versions, which must follow an upgrade. */
function givenInfo(info: Partial<NodeSystemInfo> = {}): Partial<NodeSystemInfo> {
  const isOwnVersion = (value: unknown): boolean => typeof value === 'string' && /^sim:|\+quorate/.test(value)
  return Object.fromEntries(Object.entries(info).filter(([, value]) => value && !isOwnVersion(value)))
}
