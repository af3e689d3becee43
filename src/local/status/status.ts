/**
 * `quorate status` reports a cluster's parts, their health, the leaders and the failure tolerance. All probes run concurrently and have a
 * timeout, so that the command also works on a cluster that hangs.
 */
import { holderHostname } from '../../api/lease-holder.js'
import { isReady } from '../../api/conditions.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node } from '../../api/types/core-v1.js'
import { zoneLabel } from '../../api/well-known.js'
import { alarmText, runningMembersText, splitText } from '../../adm/etcd/health/text.js'
import { type Replica, type Tolerance, type ToleranceInput, toleranceOf } from '../../availability/tolerance.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { ClusterProbes, ComponentStatus, HostedComponent, NodeStatus, ProcessStatus } from './probes.js'
import { type StoreMember, type StoreStatus, storeStatusOf, votersOf } from './store-status.js'

export interface ClusterStatus {
  readonly name: string
  /** The combined state of the cluster's processes. */
  readonly state: 'Running' | 'Degraded' | 'Down'
  readonly server: string
  readonly context: string
  /** Whether the API answers through the load balancer. */
  readonly apiAnswers: boolean
  readonly nodes: readonly NodeStatus[]
  /** The Nodes that this cluster does not run, such as those of another fleet. It is absent if there are none. */
  readonly otherNodes?: readonly Pick<NodeStatus, 'name' | 'zone'>[]
  readonly components: readonly ComponentStatus[]
  readonly processes: readonly ProcessStatus[]
  /** The node that leads each component, by component name. */
  readonly leaders: Readonly<Record<string, string>>
  readonly store: StoreStatus
  readonly tolerance: Tolerance
  /** The reason why the control plane does not work properly. It is absent if it does. */
  readonly problem?: string | undefined
}

/** Runs all probes concurrently, and combines their results with the API's. */
export async function survey(
  probes: ClusterProbes,
  fromApi: Promise<ApiObjects | undefined> | undefined,
  entry: ToleranceInput['entry'],
): Promise<Omit<ClusterStatus, 'name' | 'state' | 'server' | 'context'>> {
  const controlPlanes = probes.nodes.filter(({ role }) => role === 'control-plane').map(({ name }) => name)
  const [seen, members, serving, components] = await Promise.all([
    fromApi,
    Promise.all(probes.members.map((member) => probes.member(member))),
    Promise.all(controlPlanes.map((node) => probes.isServing(node))),
    Promise.all(controlPlanes.map((node) => probes.components(node))),
  ])
  const leaders = leadersOf(seen?.leases ?? [])
  const own = [...probes.nodes, ...(probes.kwokNodes?.(seen?.nodes) ?? [])]
  const nodes = seen ? withNodeObjects(own, seen.nodes) : own
  const names = new Set(own.map(({ name }) => name))
  const otherNodes = (seen?.nodes ?? []).flatMap(({ metadata: { name = '', labels } }) =>
    names.has(name) ? [] : { name, zone: labels?.[zoneLabel] },
  )
  const store = storeStatusOf(probes.storeKind, members)
  const replica = (name: string, isHealthy: boolean): Replica => ({ name, isHealthy, zone: nodes.find((node) => node.name === name)?.zone })
  return {
    apiAnswers: seen !== undefined,
    nodes,
    ...(otherNodes.length > 0 ? { otherNodes } : {}),
    components: components.flat().map((each) => ({ ...each, leads: leaders[each.name] === each.node && each.state === 'Running' })),
    processes: probes.processes,
    leaders,
    store,
    problem: problemOf(store, serving.filter(Boolean).length, components.flat()),
    tolerance: toleranceOf({
      apiServers: controlPlanes.map((name, at) => replica(name, serving[at] === true)),
      storeKind: store.kind,
      storeMembers: votersOf(store).map(({ name, healthy }) => replica(name, healthy)),
      entry,
    }),
  }
}

/** A node's zone label overrides its saved zone, because a user can change the label. */
function withNodeObjects(nodes: readonly NodeStatus[], objects: readonly Node[]): NodeStatus[] {
  const byName = new Map(objects.map((node) => [node.metadata.name, node]))
  return nodes.map((node) => {
    if (node.role === 'etcd' || node.unregistered) return node
    const object = byName.get(node.name)
    return object ? { ...node, zone: object.metadata.labels?.[zoneLabel], ready: isReady(object) } : { ...node, ready: false }
  })
}

export interface ApiObjects {
  readonly nodes: readonly Node[]
  readonly leases: readonly Lease[]
}

/** Returns undefined if the API does not respond in time. Closes the client. */
export async function queryApi(client: Client, timeoutMs = 2_000): Promise<ApiObjects | undefined> {
  const signal = AbortSignal.timeout(scaled(timeoutMs))
  // The signal alone does not end the TLS handshake with a paused API server.
  signal.addEventListener('abort', () => void client.close())
  try {
    const [nodes, leases] = await Promise.all([
      list<Node>(client, 'nodes', { signal }),
      list<Lease>(client, 'leases', { signal, namespace: 'kube-system' }),
    ])
    return { nodes, leases }
  } catch {
    return undefined
  } finally {
    await client.close()
  }
}

async function list<T extends Node | Lease>(
  client: Client,
  of: 'nodes' | 'leases',
  options: { signal: AbortSignal; namespace?: string },
): Promise<readonly T[]> {
  return (await client.resource<T>(resources[of]).list(options)).items
}

/** Returns the node that holds each component's Lease. A holder identity is the node name, an underscore and a unique suffix. */
export function leadersOf(leases: readonly Lease[]): Record<string, string> {
  const leaders: Record<string, string> = {}
  for (const lease of leases) {
    const { name = '' } = lease.metadata
    if (name !== 'kube-controller-manager' && name !== 'kube-scheduler') continue
    const holder = holderHostname(lease)
    if (holder) leaders[name] = holder
  }
  return leaders
}

/** Returns the reason why the store or the API servers do not work properly, or undefined if they do. */
export function problemOf(store: StoreStatus, servers: number, components: readonly HostedComponent[] = []): string | undefined {
  const { kind, quorum, split, alarms } = store
  if (split.length > 0) return splitText(split)
  const members = votersOf(store)
  // The store is checked first, because its failure also makes every API server unready.
  if (members.filter((member) => member.healthy).length < quorum) {
    if (kind === 'embedded') return 'the embedded store is not running'
    const running = members.filter((member) => isRunning(member, components)).length
    return `etcd has lost quorum and cannot accept writes: ${runningMembersText(running, members.length, quorum)}`
  }
  if (alarms.length > 0) return alarmText(alarms)
  return servers === 0 ? 'no API server is ready' : undefined
}

/** A member that starts without a quorum does not respond, so its component's state counts too. */
function isRunning(member: StoreMember, components: readonly HostedComponent[]): boolean {
  const responds = member.clusterId !== undefined
  return responds || components.some(({ name, node, state }) => name === 'etcd' && node === member.name && state === 'Running')
}

/** Explains why a node is still being waited for. */
export function whyNotReady(node: Node | undefined): string {
  if (!node) return 'its kubelet has not registered it'
  const condition = node.status?.conditions?.find(({ type, status }) => type === 'Ready' && status !== 'True')
  return condition?.message || 'its kubelet has not reported a current status'
}
