import { isReady } from '../../api/conditions.js'
import { isMirrorPod } from '../../api/pods/pod-state.js'
import { controlPlaneLabel, zoneLabel } from '../../api/well-known.js'
import type { NodeStatus } from '../../local/status/probes.js'
import type { NodeView } from '../model.js'
import { podViews } from './pods.js'
import type { Sources } from './sources.js'

/** A kubelet renews its Lease every 10 seconds. */
const silentAfterMs = 25_000
/** Up to this number of nodes, the map names some pods of each node. */
const sampledNodesMax = 40
const sampledPodsMax = 4

const roleLabels = [controlPlaneLabel, 'node-role.kubernetes.io/master']

export type HostFailure = 'off' | 'paused' | 'partitioned'

/** Returns a failure that is visible without the API. */
export function hostFailure(node: NodeView | undefined): HostFailure | undefined {
  if (node?.power === 'off' || node?.power === 'paused') return node.power
  return node?.partition === undefined ? undefined : 'partitioned'
}

/** Returns true if the node's pods serve no traffic, even if Kubernetes still reports them as ready. */
export function hasFailed(node: NodeView): boolean {
  return hostFailure(node) !== undefined || node.isSilent === true
}

/** Returns the hosts of a local cluster and all Node objects, by name. */
export function nodeViews(sources: Sources): Map<string, NodeView> {
  const { cache, hosts } = sources
  const planned = new Map(hosts?.nodes.map((host) => [host.name, host]))
  const names = new Set([...planned.keys(), ...cache.nodes.list().map(({ metadata }) => metadata.name ?? '')])
  const isSmall = names.size <= sampledNodesMax
  return new Map([...names].map((name) => [name, nodeView(name, planned.get(name), isSmall, sources)]))
}

function nodeView(name: string, host: NodeStatus | undefined, isSmall: boolean, { nowMs, api, cache }: Sources): NodeView {
  const node = cache.nodes.get(name)
  const labels = node?.metadata.labels
  const pods = cache.podsOn(name).filter((pod) => !isMirrorPod(pod))
  const ready = node && isReady(node)
  // No heartbeat can be seen while the API is down.
  const heartbeatAtMs = Math.max(cache.heartbeatAtMs(name) ?? nowMs, api.sinceMs)
  const isSilent = ready && api.state === 'available' && nowMs - heartbeatAtMs > silentAfterMs
  return {
    name,
    role: host?.role ?? (roleLabels.some((label) => labels?.[label] !== undefined) ? 'control-plane' : 'worker'),
    zone: (node ? labels?.[zoneLabel] : host?.zone) ?? '',
    power: host && (host.paused ? 'paused' : host.machine),
    partition: host?.partition,
    isReady: ready,
    isSilent: isSilent || undefined,
    isCordoned: node?.spec?.unschedulable || undefined,
    pods: pods.length,
    readyPods: pods.filter(isReady).length,
    podSample: isSmall ? podViews(pods, sampledPodsMax) : undefined,
  }
}
