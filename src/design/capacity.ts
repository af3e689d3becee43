/** Checks that the pods still fit after the failure that the cluster must tolerate. */
import { requirementError, type Requirements } from './requirements.js'
import type { Topology } from './topology.js'
import { counted } from '../base/counted.js'
import { type Warning, type WarningReason, warning } from '../base/warning.js'

/** The limits from "Considerations for large clusters" on kubernetes.io. A cluster must meet all of them. */
export const upstreamLimits = { nodes: 5_000, pods: 150_000, podsPerNode: 110 } as const

/** The average at upstream's limits of 150,000 pods on 5,000 nodes. */
export const usualPodsPerNode = upstreamLimits.pods / upstreamLimits.nodes

/** A node's /24, minus the network, bridge and broadcast addresses. */
const podAddressesPerNode = 253

export interface Capacity {
  readonly pods: number
  /** The number of nodes that run pods. Without workers, these are the control plane nodes. */
  readonly hosts: number
  /** The number of those nodes that fail in the worst case. */
  readonly lost: number
  /** The share of all CPU and memory that remains after the failure. */
  readonly usablePercent: number
  readonly podsPerHost: number
  readonly podsPerHostAfterLoss: number
}

/** Throws QuorateError if the failure would leave no node, or too few pod addresses. */
export function capacityOf({ workers, pods: given, zones, survive }: Requirements, { controlPlanes }: Topology): Capacity {
  const hosts = workers || controlPlanes
  const lost = { none: 0, machine: 1, 'two-machines': 2, zone: Math.ceil(hosts / zones) }[survive]
  const left = hosts - lost
  if (left < 1)
    throw requirementError(
      `cannot meet --survive ${survive} with ${counted(workers, 'worker')}: losing ${lost} would leave none to run the pods`,
      `Specify --workers ${lost + 1} or more, or --workers 0 to run the pods on the control plane nodes.`,
    )
  const pods = given ?? usualPodsPerNode * hosts
  const podsPerHostAfterLoss = Math.ceil(pods / left)
  if (podsPerHostAfterLoss > podAddressesPerNode)
    throw requirementError(
      `cannot fit ${counted(pods, 'pod')} on ${counted(left, 'node')}${lost > 0 ? ` after losing ${lost}` : ''}: that is ${podsPerHostAfterLoss} pods per node, ` +
        `but a node's /24 has only ${podAddressesPerNode} pod addresses`,
      `Specify --workers ${workersFor(pods, { survive, zones })} or more to stay within ${upstreamLimits.podsPerNode} pods per node.`,
    )
  return {
    pods,
    hosts,
    lost,
    podsPerHostAfterLoss,
    podsPerHost: Math.ceil(pods / hosts),
    usablePercent: Math.floor((100 * left) / hosts),
  }
}

/** Returns the fewest workers that stay within upstream's limit of pods per node after the failure. */
export function workersFor(pods: number, { survive, zones }: Pick<Requirements, 'survive' | 'zones'>): number {
  const left = Math.max(1, Math.ceil(pods / upstreamLimits.podsPerNode))
  if (survive !== 'zone') return left + { none: 0, machine: 1, 'two-machines': 2 }[survive]
  // With W workers in Z zones, the largest zone has W/Z workers, rounded up.
  return left + Math.ceil(left / (zones - 1))
}

const describesRequirements: WarningReason = {
  changesNoResult: 'the design has the requested size, and the warning is part of its assessment',
}

export function sizeWarnings({ workers, pods: given }: Requirements, { pods }: Capacity): Warning[] {
  const { nodes, pods: podsMax } = upstreamLimits
  const beyond = 'Kubernetes is not designed or tested for more. Split the workload across several clusters.'
  return [
    ...(workers > nodes ? [`${counted(workers, 'worker')} exceed the Kubernetes limit of ${counted(nodes, 'node')}. ${beyond}`] : []),
    ...(given !== undefined && pods > podsMax
      ? [`${counted(pods, 'pod')} exceed the Kubernetes limit of ${counted(podsMax, 'pod')}. ${beyond}`]
      : []),
  ].map((text) => warning(text, describesRequirements))
}

export function limitWarnings(requirements: Requirements, capacity: Capacity): Warning[] {
  const { pods, podsPerHostAfterLoss } = capacity
  const { podsPerNode } = upstreamLimits
  const ofDensity =
    `In the worst case, each node must run ${podsPerHostAfterLoss} pods, but a kubelet accepts ${podsPerNode} by default, so the rest would stay Pending. ` +
    `Use ${counted(workersFor(pods, requirements), 'worker')}, or raise maxPods in the kubelet configuration.`
  return [
    ...sizeWarnings(requirements, capacity),
    ...(podsPerHostAfterLoss > podsPerNode ? [warning(ofDensity, describesRequirements)] : []),
  ]
}
