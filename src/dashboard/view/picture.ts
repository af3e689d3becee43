/** Combines what the API and the hosts report into one picture of the cluster at one moment. */
import type { ToleranceInput } from '../../availability/tolerance.js'
import type { ComponentView, EntryView, LeaseView, NodeView, ProcessView, StoreView, UnscheduledView } from '../model.js'
import { hostedComponents, mirroredComponents } from './components.js'
import { controlPlaneLeases, virtualIpLeases } from './leases.js'
import { nodeViews } from './nodes.js'
import { podViews } from './pods.js'
import type { Sources } from './sources.js'
import { hostedStore, mirroredStore } from './store.js'

const unscheduledPodsMax = 6

export interface Picture extends Sources {
  readonly nodes: ReadonlyMap<string, NodeView>
  readonly components: readonly ComponentView[]
  readonly store: StoreView
  /** The last time at which etcd had a leader, or at which a restart made an election possible. */
  readonly electionStartMs: number
  /** The processes that are not nodes. */
  readonly processes: readonly ProcessView[]
  readonly leases: readonly LeaseView[]
  readonly entry: EntryView
  readonly unscheduled: UnscheduledView
}

export function pictureOf(sources: Sources, previous: Picture | undefined): Picture {
  const { nowMs, cache, hosts } = sources
  const nodes = nodeViews(sources)
  const leases = controlPlaneLeases(cache, nodes)
  const processes = (hosts?.processes ?? []).flatMap(({ name }) =>
    hosts && !nodes.has(name) ? [{ name, power: hosts.powerOf(name) }] : [],
  )
  const components = hosts ? hostedComponents(hosts) : mirroredComponents(cache, nodes)
  const { store, isElecting } = hosts
    ? hostedStore(hosts, nodes, nowMs - (previous?.electionStartMs ?? 0))
    : { store: mirroredStore(components), isElecting: false }
  const electionStartMs = isElecting ? (previous?.electionStartMs ?? 0) : nowMs
  const pending = cache.unscheduledPods()
  const unscheduled = { count: pending.length, sample: podViews(pending, unscheduledPodsMax) }
  return { ...sources, nodes, components, store, electionStartMs, processes, leases, unscheduled, entry: entryOf(sources, leases) }
}

function entryOf({ hosts, nowMs }: Sources, leases: readonly LeaseView[]): EntryView {
  if (hosts?.dropped) {
    const { dropped, nodes, powerOf } = hosts
    const routed = nodes.filter(({ name, role }) => role === 'control-plane' && !dropped.includes(name)).map(({ name }) => name)
    return { kind: 'balancer', process: 'lb', routed: powerOf('lb') === 'on' ? routed : [] }
  }
  const lease = leases.find(({ name }) => virtualIpLeases.includes(name))
  const process = hosts && 'gateway'
  // The Lease is only a record, which is stale while the API rejects writes.
  if (hosts && (lease || hosts.holders.length > 0)) return { kind: 'virtual-ip', process, routed: hosts.holders }
  return lease ? { kind: 'virtual-ip', process, routed: recordedHolder(lease, nowMs) } : { kind: 'endpoint', process }
}

/** Returns undefined for an expired Lease, because any node can have the address then. */
function recordedHolder({ node, renewedAtMs, durationMs }: LeaseView, nowMs: number): readonly string[] | undefined {
  return node && nowMs <= renewedAtMs + durationMs ? [node] : undefined
}

/** Returns undefined if no API server is visible. */
export function controlPlaneOf({ nodes, components, store, hosts }: Picture): ToleranceInput | undefined {
  const zoneOf = (name: string): string | undefined => nodes.get(name)?.zone || undefined
  const servers = components.filter(({ name }) => name === 'kube-apiserver')
  if (servers.length === 0) return undefined
  // A partitioned API server can be ready, with an external store, and still unreachable.
  const isReachable = (node: string): boolean => nodes.get(node)?.partition === undefined
  return {
    apiServers: servers.map(({ node, ready }) => ({ name: node, zone: zoneOf(node), isHealthy: ready && isReachable(node) })),
    storeKind: store.kind,
    storeMembers: store.members.filter(({ isVoter }) => isVoter).map(({ name, isHealthy }) => ({ name, zone: zoneOf(name), isHealthy })),
    entry: hosts && (hosts.dropped ? 'lb' : 'gateway'),
  }
}
