import { timestamp } from '../../base/clock.js'
import type { ContainerImage, Node, NodeAddress, NodeCondition, NodeStatus, NodeSystemInfo, Taint } from '../../api/types/core-v1.js'
import { archLabel, betaArchLabel, betaOsLabel, hostnameLabel, kubeletEndpointAnnotation, osLabel } from '../../api/well-known.js'
import { jsonEqual } from '../pods/equal.js'

/** A node as its kubelet describes it. */
export interface NodeDescription {
  readonly name: string
  readonly ips: readonly string[]
  readonly labels?: Readonly<Record<string, string>>
  readonly annotations?: Readonly<Record<string, string>>
  /** Taints are set only at registration (--register-with-taints). */
  readonly taints?: readonly Taint[]
  readonly capacity: Readonly<Record<string, string>>
  /** Default: the capacity. */
  readonly allocatable?: Readonly<Record<string, string>>
  /** Returns the current extended resources of device plugins. */
  readonly extended?: () => { readonly capacity: Readonly<Record<string, string>>; readonly allocatable: Readonly<Record<string, string>> }
  readonly info: NodeSystemInfo
  /** The port of the kubelet server. */
  readonly port?: number
  /** The real HOST:PORT of the kubelet server, if the node's address is simulated. */
  readonly endpoint?: string
  readonly providerId?: string
  readonly unschedulable?: boolean
  /** Returns the current conditions. Defaults to those of a healthy node. */
  readonly conditions?: () => readonly NodeState[]
  /** Returns the attachable volumes that pods use or are about to use. The control plane does not detach them. */
  readonly volumesInUse?: () => readonly string[]
  /** Returns the node's images. kube-scheduler prefers nodes that already have a pod's images. */
  readonly images?: () => readonly ContainerImage[]
  /** Returns the container runtime's handlers and optional features. */
  readonly abilities?: () => Pick<NodeStatus, 'runtimeHandlers' | 'features'>
  /** The features to declare that are off by default. */
  readonly gatedFeatures?: readonly string[]
}

/** A node condition without its timestamps. */
export type NodeState = Required<Pick<NodeCondition, 'type' | 'status' | 'reason' | 'message'>>

/** Returns the Node to register. It can be Ready immediately, because the runtime is already running. */
export function newNode(description: NodeDescription, nowMs: number): Node {
  const { name, labels, taints, providerId, unschedulable } = description
  const spec = {
    ...(providerId ? { providerID: providerId } : {}),
    ...(taints?.length ? { taints: [...taints] } : {}),
    ...(unschedulable ? { unschedulable } : {}),
  }
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { ...standardLabels(description), ...labels }, annotations: annotationsOf(description) },
    ...(Object.keys(spec).length > 0 ? { spec } : {}),
    status: statusOfNode(description, undefined, nowMs),
  }
}

export function standardLabels({ name, info }: NodeDescription): Record<string, string> {
  const { architecture, operatingSystem } = info
  return {
    [betaArchLabel]: architecture,
    [betaOsLabel]: operatingSystem,
    [archLabel]: architecture,
    [hostnameLabel]: name,
    [osLabel]: operatingSystem,
  }
}

export function annotationsOf({ annotations, endpoint }: NodeDescription): Record<string, string> {
  return {
    'volumes.kubernetes.io/controller-managed-attach-detach': 'true',
    ...annotations,
    ...(endpoint ? { [kubeletEndpointAnnotation]: endpoint } : {}),
  }
}

export function statusOfNode(description: NodeDescription, old: NodeStatus | undefined, nowMs: number): NodeStatus {
  const { name, ips, capacity, allocatable, info, port } = description
  const addresses: NodeAddress[] = [
    ...ips.map((address) => ({ type: 'InternalIP' as const, address })),
    { type: 'Hostname', address: name },
  ]
  const extended = description.extended?.()
  return {
    capacity: { ...capacity, ...extended?.capacity },
    allocatable: { ...(allocatable ?? capacity), ...extended?.allocatable },
    conditions: nodeConditions(description.conditions?.() ?? healthyStates, old?.conditions ?? [], nowMs),
    addresses,
    daemonEndpoints: { kubeletEndpoint: { Port: port ?? 10250 } },
    nodeInfo: info,
    ...(description.volumesInUse ? { volumesInUse: [...description.volumesInUse()] } : {}),
    ...(description.images ? { images: [...description.images()] } : {}),
    ...description.abilities?.(),
    declaredFeatures: [...declaredFeatures, ...(description.gatedFeatures ?? [])].sort(),
  }
}

/**
 * The features that older kubelets within the version skew lack (KEP-5328). kube-scheduler and the API server check for them. The list has
 * only features that are enabled by default.
 */
const declaredFeatures = [
  'DRAOptionalNodeOperations',
  'ExtendWebSocketsToKubelet',
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'InPlacePodVerticalScalingMemoryBackedVolumes',
  'RestartAllContainersOnContainerExits',
] as const

/** The kubelet's conditions of a healthy node. */
export const healthyStates: readonly NodeState[] = [
  {
    type: 'MemoryPressure',
    status: 'False',
    reason: 'KubeletHasSufficientMemory',
    message: 'kubelet has sufficient memory available',
  },
  { type: 'DiskPressure', status: 'False', reason: 'KubeletHasNoDiskPressure', message: 'kubelet has no disk pressure' },
  { type: 'PIDPressure', status: 'False', reason: 'KubeletHasSufficientPID', message: 'kubelet has sufficient PID available' },
  { type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' },
]

/** Keeps lastTransitionTime where the status did not change. */
function nodeConditions(states: readonly NodeState[], old: readonly NodeCondition[], nowMs: number): NodeCondition[] {
  const at = timestamp(nowMs)
  return states.map(({ type, status, reason, message }) => {
    const before = old.find((condition) => condition.type === type)
    const lastTransitionTime = before?.status === status && before.lastTransitionTime ? before.lastTransitionTime : at
    return { type, status, lastHeartbeatTime: at, lastTransitionTime, reason, message }
  })
}

/** Returns whether the Node's conditions match the kubelet's. */
export function conditionsMatch(node: Node, states: readonly NodeState[] = healthyStates): boolean {
  return states.every(({ type, status }) =>
    node.status?.conditions?.some((condition) => condition.type === type && condition.status === status),
  )
}

/** Returns the strategic merge patch from `old` to `wanted`. It always has the conditions, and omits other unchanged fields. */
export function nodeStatusPatch(old: NodeStatus, wanted: NodeStatus): Record<string, unknown> {
  const patch: Record<string, unknown> = { conditions: wanted.conditions }
  for (const field of ['capacity', 'allocatable', 'daemonEndpoints', 'nodeInfo'] as const)
    if (!jsonEqual(old[field], wanted[field])) patch[field] = wanted[field]
  for (const field of ['volumesInUse', 'images', 'runtimeHandlers', 'features', 'declaredFeatures'] as const)
    if (wanted[field] && !jsonEqual(old[field] ?? [], wanted[field])) patch[field] = wanted[field]
  // Addresses merge by type, so the list must be replaced to allow duplicate types. Without an existing list, the directive would be stored
  // as an address.
  if (!jsonEqual(old.addresses, wanted.addresses))
    patch.addresses = [...(wanted.addresses ?? []), ...(old.addresses ? [{ $patch: 'replace' }] : [])]
  return patch
}
