/** The state of a local cluster as its hosts report it, without the API. `quorate status` and the dashboard both read it. */
import type { Node } from '../../api/types/core-v1.js'
import type { EtcdReport } from '../../adm/etcd/health/report.js'
import type { StoreKind } from '../home/cluster-state.js'

/** `nodes` and `processes` are a snapshot from when this object was created. Each method sends its own request, and never rejects. */
export interface ClusterProbes {
  readonly nodes: readonly NodeStatus[]
  readonly processes: readonly ProcessStatus[]
  readonly storeKind: StoreKind
  /** The names of the nodes or processes on which the store should run. */
  readonly members: readonly string[]
  /** Returns the simulated nodes that only the API lists, given its Nodes if they are known. It sends no request. */
  kwokNodes?(objects: readonly Node[] | undefined): NodeStatus[]
  member(name: string): Promise<MemberReport>
  /** Returns whether the API server of a control plane node is ready. */
  isServing(node: string): Promise<boolean>
  components(node: string): Promise<HostedComponent[]>
  /** Returns whether a control plane node has the virtual IP on an interface. Only a lab has it. */
  hasVirtualIp?(node: string): Promise<boolean>
}

export interface MemberReport extends EtcdReport {
  readonly node: string
  /** Whether the process serves, in whichever cluster. It is all that the embedded store reports. */
  readonly healthy: boolean
}

/** Returns the node whose member reports that it is the leader. */
export function leaderAmong(reports: readonly MemberReport[]): string | undefined {
  return reports.find(({ status }) => status && status.leaderId === status.memberId)?.node
}

export type HostedComponent = Omit<ComponentStatus, 'leads'>

export interface NodeStatus {
  readonly name: string
  readonly role: 'control-plane' | 'worker' | 'etcd'
  readonly address: string
  readonly zone?: string
  /** Whether the machine is on. */
  readonly machine: 'on' | 'off'
  /** Set while the node is paused. Its machine is still on. */
  readonly paused?: true
  /** Set while the node is isolated. Nodes with the same number reach each other. */
  readonly partition?: number
  /** The Ready condition, or undefined if the API does not report it. */
  readonly ready?: boolean
  /** True for the local control plane nodes of a copy, which have no Node objects. */
  readonly unregistered?: boolean
}

export interface ComponentStatus {
  readonly name: string
  readonly node: string
  /** The container's state, such as "Running" or "CrashLoopBackOff". It is "Off" or "Paused" if the node is. */
  readonly state: string
  readonly ready: boolean
  readonly restarts: number
  readonly leads: boolean
  /** The reason why the component is not running. */
  readonly message?: string
}

export interface ProcessStatus {
  readonly name: string
  readonly pid?: number
  /** Set while the process is paused. */
  readonly paused?: true
}
