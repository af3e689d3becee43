/** Finds the source's control plane among its pods and nodes, with the settings that decide how fast it reacts. */
import { isReady } from '../api/conditions.js'
import { keyOf } from '../api/object.js'
import type { Node, Pod } from '../api/types/core-v1.js'
import { isBeforeMinor } from '../api/version.js'
import type { ScenarioResult } from '../availability/rehearsal.js'
import { afterLoss, isAvailable, quorumMargin, type Replica, type ToleranceInput, toleranceOf } from '../availability/tolerance.js'
import { parseDurationMs } from '../base/duration.js'
import { flagsIn } from '../base/flags-in.js'
import { type ControllerOptions, defaultControllerOptions } from '../controllers/options.js'
import type { Inventory } from './inventory.js'
import { isControlPlaneNode } from './node-labels.js'
import type { Scenario } from './scenarios.js'

export type NodeTimings = Pick<
  ControllerOptions,
  | 'nodeMonitorPeriodMs'
  | 'nodeMonitorGracePeriodMs'
  | 'nodeEvictionRate'
  | 'secondaryNodeEvictionRate'
  | 'unhealthyZoneThreshold'
  | 'largeClusterSizeThreshold'
>

/** Kubernetes v1.32 raised the default of --node-monitor-grace-period. */
const graceBefore132Ms = 40_000

/** Returns the static pods of a component. The kubelet appends its node's name to theirs. */
function podsOf(component: string, { pods }: Inventory): Pod[] {
  return pods.filter(
    ({ metadata: { namespace, name }, spec }) =>
      (namespace === 'kube-system' || namespace === `openshift-${component}`) && name === `${component}-${spec?.nodeName}`,
  )
}

export function flagsOf(component: string, inventory: Inventory): ReadonlyMap<string, string> {
  const { command = [], args = [] } = podsOf(component, inventory)[0]?.spec?.containers[0] ?? {}
  return flagsIn([...command, ...args])
}

/** Returns whether all kubelets are older than a minor version of Kubernetes. */
export function isOlderThan(minor: number, { nodes }: Inventory): boolean {
  return nodes.size > 0 && [...nodes.values()].every(({ status }) => isBeforeMinor(status?.nodeInfo?.kubeletVersion, minor))
}

/** Returns the flags of the source's controller manager if it is visible, and the defaults of its version otherwise. */
export function nodeTimingsOf(inventory: Inventory): NodeTimings {
  const flags = flagsOf('kube-controller-manager', inventory)
  const ms = (flag: string): number | undefined => Math.max(0, parseDurationMs(flags.get(flag) ?? '') ?? 0) || undefined
  const number = (flag: string): number | undefined => (/^\d*\.?\d+$/.test(flags.get(flag) ?? '') ? Number(flags.get(flag)) : undefined)
  const isBefore132 = isOlderThan(32, inventory)
  const defaults = defaultControllerOptions
  return {
    nodeMonitorPeriodMs: ms('node-monitor-period') ?? defaults.nodeMonitorPeriodMs,
    nodeMonitorGracePeriodMs: ms('node-monitor-grace-period') ?? (isBefore132 ? graceBefore132Ms : defaults.nodeMonitorGracePeriodMs),
    nodeEvictionRate: number('node-eviction-rate') ?? defaults.nodeEvictionRate,
    secondaryNodeEvictionRate: number('secondary-node-eviction-rate') ?? defaults.secondaryNodeEvictionRate,
    unhealthyZoneThreshold: number('unhealthy-zone-threshold') ?? defaults.unhealthyZoneThreshold,
    largeClusterSizeThreshold: number('large-cluster-size-threshold') ?? defaults.largeClusterSizeThreshold,
  }
}

/** Returns the API servers and the members of etcd. k3s runs neither as a pod, but labels their nodes. */
export function controlPlaneOf(inventory: Inventory): ToleranceInput {
  const replicasOf = (component: string, hasRole: (node: Node) => boolean): Replica[] => {
    const pods = podsOf(component, inventory)
    if (pods.length > 0) return pods.map((pod) => ({ name: pod.spec?.nodeName ?? '', isHealthy: isReady(pod) }))
    return [...inventory.nodes.values()].filter(hasRole).map((node) => ({ name: keyOf(node), isHealthy: isReady(node) }))
  }
  return {
    apiServers: replicasOf('kube-apiserver', isControlPlaneNode),
    storeKind: hasExternalStore(inventory) ? 'external' : 'stacked',
    storeMembers: replicasOf('etcd', hasEtcdRole),
  }
}

/** Returns true if there is evidence that the store does not run on the control plane nodes. */
function hasExternalStore(inventory: Inventory): boolean {
  const nodes = [...inventory.nodes.values()].filter(isControlPlaneNode)
  const servers = flagsOf('kube-apiserver', inventory).get('etcd-servers')
  // Several k3s servers without the etcd role share an external database.
  if (!servers) return nodes.some((node) => node.status?.nodeInfo?.kubeletVersion?.includes('+k3s') && !hasEtcdRole(node))
  const addresses = nodes.flatMap(({ status }) => status?.addresses?.map(({ address }) => address) ?? [])
  const ownHosts = new Set(['127.0.0.1', '::1', 'localhost', ...nodes.map(keyOf), ...addresses])
  return servers.split(',').every((url) => URL.canParse(url) && !ownHosts.has(new URL(url).hostname.replace(/^\[|\]$/g, '')))
}

function hasEtcdRole({ metadata }: Node): boolean {
  return metadata.labels?.['node-role.kubernetes.io/etcd'] !== undefined
}

export function controlPlaneResult(before: ToleranceInput, { type, nodes, pools }: Scenario): ScenarioResult['controlPlane'] {
  if (before.apiServers.length === 0)
    return { outcome: 'unknown', reason: 'The control plane is not among the nodes. The results assume that it stays available.' }
  if (pools) return duringUpgrade(before, nodes)
  if (type === 'drain') return { outcome: 'unaffected', reason: 'A drain does not evict the control plane.' }
  const isLost = ({ name }: Replica): boolean => nodes.includes(name)
  if (![...before.apiServers, ...before.storeMembers].some(isLost))
    return { outcome: 'unaffected', reason: 'No control plane node is lost.' }
  const after = afterLoss(before, isLost)
  const { apiServers, store } = toleranceOf(after)
  const members = store.total > 0 ? ` and ${store.healthy} of ${store.total} etcd members` : ''
  const remaining = `It keeps ${apiServers.healthy} of ${apiServers.total} API servers${members}.`
  const fix = 'Run at least three control plane nodes. To survive the loss of a zone, put fewer than half of them in any one zone.'
  if (!isAvailable({ apiServers, store })) {
    const effect = store.healthy < store.needed ? 'etcd loses quorum, so no pod is replaced.' : 'No pod is replaced.'
    return { outcome: 'down', reason: `${remaining} ${effect}`, fix }
  }
  if (store.total > 0) return { outcome: 'degraded', reason: remaining }
  // If the unseen members run on the control plane nodes, they need a majority of those.
  const { healthy, needed } = quorumMargin(after.apiServers)
  if (healthy < needed && before.storeKind === 'stacked') {
    const effect = 'etcd is not visible, and is assumed to run on the control plane nodes. It loses quorum, so no pod is replaced.'
    return { outcome: 'down', reason: `${remaining} ${effect}`, fix }
  }
  const reason = `${remaining} etcd is not visible, and the results assume that it keeps its quorum.`
  return { outcome: healthy < needed ? 'unknown' : 'degraded', reason }
}

/** An upgrade restarts the components of one node at a time. */
function duringUpgrade(before: ToleranceInput, nodes: readonly string[]): ScenarioResult['controlPlane'] {
  const restarted = [...before.apiServers, ...before.storeMembers].filter(({ name }) => nodes.includes(name))
  if (restarted.length === 0) return { outcome: 'unaffected', reason: 'No control plane node is upgraded.' }
  const critical = restarted.find(({ name }) => !isAvailable(toleranceOf(afterLoss(before, (replica) => replica.name === name))))
  if (!critical) return { outcome: 'degraded', reason: 'Its nodes restart one at a time, and the others keep serving.' }
  return {
    outcome: 'interrupted',
    reason: `The API is unavailable while the components on ${critical.name} restart.`,
    fix: 'Run at least three healthy control plane nodes.',
  }
}
