/** Whether the pods still fit when what may be lost is lost. */
import { refusal, type Requirements } from './requirements.js'
import type { Topology } from './topology.js'
import { counted } from './words.js'

/** Kubernetes documentation, considerations for large clusters: each of these holds at once. */
export const upstreamLimits = { nodes: 5_000, pods: 150_000, podsPerNode: 110 } as const

/** What upstream's limits come to: 150,000 pods on 5,000 nodes. */
export const usualPodsPerNode = upstreamLimits.pods / upstreamLimits.nodes

/** A node has a /24: without the addresses of the network, of its bridge and for broadcasts. */
const podAddressesPerNode = 253

export interface Capacity {
  readonly pods: number
  /** Nodes that run them: workers, or control planes when there are none. */
  readonly hosts: number
  /** Of them, at worst. */
  readonly lost: number
  /** Of the CPU and memory of all hosts, in percent: what the rest can take over. */
  readonly usablePercent: number
  readonly podsPerHost: number
  readonly podsPerHostAfterLoss: number
}

/** Throws QuorateError when no host is left, or when those that are left have no addresses for the pods. */
export function capacityOf({ workers, pods: given, zones, survive }: Requirements, { controlPlanes }: Topology): Capacity {
  const hosts = workers || controlPlanes
  const lost = { none: 0, machine: 1, 'two-machines': 2, zone: Math.ceil(hosts / zones) }[survive]
  const left = hosts - lost
  if (left < 1)
    throw refusal(
      `--survive ${survive} with ${counted(workers, 'worker')}: none is left for the pods when ${lost} of them ${lost === 1 ? 'is' : 'are'} lost`,
      `Give --workers ${lost + 1} or more, or 0 to run the pods on the control planes.`,
    )
  const pods = given ?? usualPodsPerNode * hosts
  const podsPerHostAfterLoss = Math.ceil(pods / left)
  if (podsPerHostAfterLoss > podAddressesPerNode)
    throw refusal(
      `${counted(pods, 'pod')} on the ${counted(left, 'node')} that ${left === 1 ? 'is' : 'are'} left at worst: ${podsPerHostAfterLoss} each, ` +
        `and the /24 of a node has ${podAddressesPerNode} addresses for pods`,
      `Give --workers ${workersFor(pods, { survive, zones })} or more: then ${upstreamLimits.podsPerNode} a node are enough.`,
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

/** The least number that keeps to upstream's pods a node after the loss. */
export function workersFor(pods: number, { survive, zones }: Pick<Requirements, 'survive' | 'zones'>): number {
  const left = Math.max(1, Math.ceil(pods / upstreamLimits.podsPerNode))
  if (survive !== 'zone') return left + { none: 0, machine: 1, 'two-machines': 2 }[survive]
  // Of W workers in Z zones the fullest zone has W/Z, rounded up.
  return left + Math.ceil(left / (zones - 1))
}

export function limitWarnings({ workers, pods: given, survive, zones }: Requirements, { pods, podsPerHostAfterLoss }: Capacity): string[] {
  const { nodes, pods: podsMax, podsPerNode } = upstreamLimits
  const beyond = 'Kubernetes is neither designed nor tested for more; make several clusters.'
  return [
    ...(workers > nodes ? [`${counted(workers, 'worker')} are beyond upstream's limit of ${counted(nodes, 'node')}. ${beyond}`] : []),
    ...(given !== undefined && pods > podsMax
      ? [`${counted(pods, 'pod')} are beyond upstream's limit of ${counted(podsMax, 'pod')}. ${beyond}`]
      : []),
    ...(podsPerHostAfterLoss > podsPerNode
      ? [
          `At worst a node must take ${podsPerHostAfterLoss} pods, and a kubelet takes ${podsPerNode}: the others would wait. ` +
            `Take ${counted(workersFor(pods, { survive, zones }), 'worker')}, or raise maxPods of the kubelets.`,
        ]
      : []),
  ]
}
