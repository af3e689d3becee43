import type { IpFamily } from '../../api/ip.js'
import type { Node, NodeSystemInfo, Taint } from '../../api/types/core-v1.js'
import type { NodeDescription } from '../nodes/node-object.js'
import { digest } from '../runtimes/sim/names.js'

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

const defaultCapacity = { cpu: '4', memory: '8Gi', pods: '110', 'ephemeral-storage': '100Gi', 'hugepages-1Gi': '0', 'hugepages-2Mi': '0' }
/** As in kwok, a user-created Node without a capacity fits almost any number of pods. */
const boundlessCapacity = { cpu: '1k', memory: '1Ti', pods: '1M' }

export function describeNode(node: FleetNode, identity: FleetIdentity): NodeDescription {
  const { name, ip, stopped: _, ...rest } = node
  return {
    ...rest,
    name,
    ips: ip?.split(',') ?? simulatedAddresses(name, identity),
    capacity: { ...defaultCapacity, ...node.capacity },
    info: infoOf(name, identity),
    ...(ip ? portOf(identity) : endpointOf(identity)),
  }
}

/** Describes a Node that has the kwok annotation. */
export function describeFake(node: Node, identity: FleetIdentity): NodeDescription {
  const name = node.metadata.name ?? ''
  return {
    name,
    ips: node.status?.addresses?.some(({ type }) => type === 'InternalIP') ? [] : simulatedAddresses(name, identity),
    capacity: boundlessCapacity,
    info: infoOf(name, identity),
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

function infoOf(name: string, { kubeletVersion, runtimeVersion, architecture }: FleetIdentity): NodeSystemInfo {
  const id = digest(name)
  return {
    architecture,
    bootID: uuidOf(id.slice(32)),
    containerRuntimeVersion: runtimeVersion,
    kernelVersion: '6.12.0-simulated',
    kubeProxyVersion: '',
    kubeletVersion,
    machineID: id.slice(0, 32),
    operatingSystem: 'linux',
    osImage: 'Quorate simulated node',
    systemUUID: uuidOf(id),
  }
}

function uuidOf(hex: string): string {
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20, 32)}`
}

/** Derives plausible addresses from the node name. Nothing listens on them. */
function simulatedAddresses(name: string, { ipFamilies = ['IPv4'] }: FleetIdentity): string[] {
  const value = Number.parseInt(digest(name).slice(0, 4), 16)
  const [high, low] = [value >> 8, 1 + (value % 254)]
  return ipFamilies.map((family) => (family === 'IPv4' ? `172.30.${high}.${low}` : `fd00:172:30::${(high * 256 + low).toString(16)}`))
}
