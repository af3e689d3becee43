import type { IpFamily } from '../../api/ip.js'
import { internalIps } from '../../api/node-addresses.js'
import type { Node, NodeSystemInfo, Taint } from '../../api/types/core-v1.js'
import { archLabel, osLabel } from '../../api/well-known.js'
import type { NodeDescription } from '../nodes/node-object.js'
import { digest } from '../runtimes/sim/names.js'
import { NodeAddresses } from './node-addresses.js'

/** A FleetNode describes a simulated node. Only `name` is required. */
export interface FleetNode {
  /** Sets the name of the Node. */
  readonly name: string
  /** Sets the node's IP address, or one of each family with a comma between them. Nothing listens on it. By default, it is derived from the name. */
  readonly ip?: string
  /** Adds labels to the Node. */
  readonly labels?: Readonly<Record<string, string>>
  /** Adds annotations to the Node. */
  readonly annotations?: Readonly<Record<string, string>>
  /** Sets the Node's taints. */
  readonly taints?: readonly Taint[]
  /** Overrides or extends the default capacity of 4 CPUs, 8Gi of memory, 100Gi of ephemeral storage and 110 pods. */
  readonly capacity?: Readonly<Record<string, string>>
  /** Sets the resources that are available to pods. Defaults to the capacity. */
  readonly allocatable?: Readonly<Record<string, string>>
  /** Sets the unsafe sysctls that pods on the node may use. A pattern can end in `*`. */
  readonly allowedUnsafeSysctls?: readonly string[]
  /** Sets the free memory, as a quantity or a percentage, below which the node evicts pods with scripted usage. It does not lower `allocatable`. */
  readonly evictionHard?: { readonly 'memory.available'?: string }
  /** If true, the node registers as cordoned. */
  readonly unschedulable?: boolean
  /** If true, the node is powered off. It sends no heartbeats and runs no containers. */
  readonly stopped?: boolean
}

/** The power state of a Node with kwok's annotation. */
export interface KwokPower {
  readonly name: string
  /** A Node that is recreated with the same name is a new machine, which runs. */
  readonly uid: string
  readonly state: 'running' | 'paused' | 'killed'
}

export interface FleetIdentity {
  readonly kubeletVersion: string
  readonly runtimeVersion: string
  readonly architecture: string
  /** The port of the kubelet server that all nodes share. */
  readonly port?: number
  /** The families of the addresses that are derived from a node's name. Defaults to IPv4. */
  readonly ipFamilies?: readonly IpFamily[] | undefined
}

export const defaultCapacity = {
  cpu: '4',
  memory: '8Gi',
  pods: '110',
  'ephemeral-storage': '100Gi',
  'hugepages-1Gi': '0',
  'hugepages-2Mi': '0',
}
/** As in kwok, a user-created Node without a capacity fits almost any number of pods. */
const boundlessCapacity = { cpu: '1k', memory: '1Ti', pods: '1M' }

export function describeNode(
  node: FleetNode,
  identity: FleetIdentity,
  addresses = new NodeAddresses(identity.ipFamilies),
): NodeDescription {
  const { name, ip, stopped: _, allowedUnsafeSysctls: __, evictionHard: ___, ...rest } = node
  return {
    ...rest,
    name,
    ips: ip?.split(',') ?? addresses.assign(name),
    capacity: { ...defaultCapacity, ...node.capacity },
    info: infoOf(name, node.labels, identity),
    ...(ip ? portOf(identity) : endpointOf(identity)),
  }
}

/** Describes a Node that has the kwok annotation. */
export function describeFake(node: Node, identity: FleetIdentity, addresses: NodeAddresses): NodeDescription {
  const name = node.metadata.name ?? ''
  return {
    name,
    ips: internalIps(node).length > 0 ? [] : addresses.assign(name),
    capacity: boundlessCapacity,
    info: infoOf(name, node.metadata.labels, identity),
    ...endpointOf(identity),
  }
}

function portOf({ port }: FleetIdentity): Pick<NodeDescription, 'port'> {
  return port === undefined ? {} : { port }
}

/** Points local API servers at loopback, because a generated node address could belong to an unrelated host. */
function endpointOf({ port }: FleetIdentity): Pick<NodeDescription, 'port' | 'endpoint'> {
  return port === undefined ? {} : { port, endpoint: `127.0.0.1:${port}` }
}

function infoOf(
  name: string,
  labels: FleetNode['labels'],
  { kubeletVersion, runtimeVersion, architecture }: FleetIdentity,
): NodeSystemInfo {
  const id = digest(name)
  return {
    architecture: labels?.[archLabel] ?? architecture,
    bootID: uuidOf(id.slice(32)),
    containerRuntimeVersion: runtimeVersion,
    kernelVersion: '6.12.0-simulated',
    kubeProxyVersion: '',
    kubeletVersion,
    machineID: id.slice(0, 32),
    operatingSystem: labels?.[osLabel] ?? 'linux',
    osImage: 'Quorate simulated node',
    systemUUID: uuidOf(id),
  }
}

function uuidOf(hex: string): string {
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20, 32)}`
}
