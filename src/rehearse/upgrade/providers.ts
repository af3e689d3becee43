/** The documented defaults by which each provider upgrades a node pool. */
import { isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import { isTolerated } from '../../api/selectors/node.js'
import type { Node, Pod, Taint } from '../../api/types/core-v1.js'

/** A number of nodes, or a percentage of the pool such as "10%". */
export type NodeCount = number | string

export interface Provider {
  readonly name: string
  readonly title: string
  /** Returns the name of the node's pool, or undefined if the provider does not manage the node. */
  readonly poolOf: (node: Node) => string | undefined
  /** A reimaged node returns, and the surge nodes are drained at the end. A kept node returns unless a surge node replaces it. */
  readonly oldNodes: 'deleted' | 'reimaged' | 'kept'
  /** A node that returns has stopped all of its pods, including those of DaemonSets. */
  readonly reboots?: boolean
  /** Each surge node allows one more drain at a time. Without this setting, every drained node gets a new one ahead. */
  readonly maxSurge?: NodeCount
  readonly maxUnavailable: NodeCount
  /** maxUnavailable applies only without a surge, instead of adding to it. */
  readonly isUnavailableFallback?: boolean
  readonly surgePerZone?: number
  readonly roundsDown?: boolean
  /** Without this setting, the nodes can come in any order. */
  readonly order?: 'zone-by-zone' | 'zone-then-age'
  readonly timeoutSeconds?: number
  /** The shortest and the longest timeout that a pool can have, if it is a setting. */
  readonly timeoutRangeSeconds?: readonly [min: number, max: number]
  readonly whenBlocked: 'waits' | 'skips' | 'fails' | 'forces'
  readonly hasForceFlag?: boolean
  /** All old nodes are cordoned, and removed from load balancers, before the first drain. */
  readonly cordonsPool?: boolean
  /** A drain also has to evict the pods that arrive in spite of the cordon. */
  readonly needsEmptyNode?: boolean
  /** The annotation with which a pod or node opts out. */
  readonly optOut?: string
  /** A pod that tolerates this taint is not evicted, and stops with its node. */
  readonly sparingTaint?: Taint
  /** Returns whether a node counts against maxUnavailable before its drain. */
  readonly isUnavailable?: (node: Node) => boolean
}

const rolePrefix = 'node-role.kubernetes.io/'

// https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/
export const kubeadm: Provider = {
  name: 'kubeadm',
  title: 'kubeadm',
  poolOf: () => undefined,
  oldNodes: 'kept',
  maxSurge: 0,
  maxUnavailable: 1,
  whenBlocked: 'waits',
}

// https://cloud.google.com/kubernetes-engine/docs/concepts/node-pool-upgrade-strategies
const gke: Provider = {
  name: 'gke',
  title: 'GKE',
  poolOf: label('cloud.google.com/gke-nodepool'),
  oldNodes: 'deleted',
  maxSurge: 1,
  maxUnavailable: 0,
  order: 'zone-by-zone',
  timeoutSeconds: 3600,
  whenBlocked: 'forces',
}

/** The first match decides, because Karpenter's nodes can also have the labels of their cloud. */
export const providers: readonly Provider[] = [
  // https://karpenter.sh/docs/concepts/disruption/
  {
    name: 'karpenter',
    title: 'Karpenter',
    poolOf: label('karpenter.sh/nodepool'),
    oldNodes: 'deleted',
    maxUnavailable: '10%',
    whenBlocked: 'skips',
    optOut: 'karpenter.sh/do-not-disrupt',
    sparingTaint: { key: 'karpenter.sh/disrupted', effect: 'NoSchedule' },
    isUnavailable: (node) => !isReady(node),
  },
  // https://cloud.google.com/kubernetes-engine/docs/concepts/cluster-upgrades-autopilot
  {
    ...gke,
    name: 'autopilot',
    title: 'GKE Autopilot',
    // The names of the nodes of a Standard cluster begin with "gke-".
    poolOf: (node) => (keyOf(node).startsWith('gk3-') ? gke.poolOf(node) : undefined),
    maxSurge: 20,
  },
  gke,
  // https://docs.aws.amazon.com/eks/latest/userguide/managed-node-update-behavior.html
  {
    name: 'eks',
    title: 'EKS',
    poolOf: label('eks.amazonaws.com/nodegroup'),
    oldNodes: 'deleted',
    maxUnavailable: 1,
    surgePerZone: 2,
    timeoutSeconds: 900,
    whenBlocked: 'fails',
    hasForceFlag: true,
    cordonsPool: true,
    needsEmptyNode: true,
  },
  // https://learn.microsoft.com/en-us/azure/aks/upgrade-aks-node-pools-rolling
  // https://learn.microsoft.com/en-us/javascript/api/@azure/arm-containerservice/agentpoolupgradesettings
  {
    name: 'aks',
    title: 'AKS',
    poolOf: label('kubernetes.azure.com/agentpool'),
    oldNodes: 'reimaged',
    reboots: true,
    maxSurge: '10%',
    maxUnavailable: 0,
    isUnavailableFallback: true,
    timeoutSeconds: 1800,
    timeoutRangeSeconds: [300, 86_400],
    whenBlocked: 'fails',
  },
  // https://github.com/openshift/machine-config-operator, in pkg/controller/node and pkg/controller/drain
  {
    name: 'openshift',
    title: 'OpenShift',
    poolOf: machineConfigPoolOf,
    oldNodes: 'kept',
    reboots: true,
    maxSurge: 0,
    maxUnavailable: 1,
    roundsDown: true,
    order: 'zone-then-age',
    whenBlocked: 'waits',
    isUnavailable: (node) => !isReady(node) || node.spec?.unschedulable === true,
  },
  kubeadm,
]

export const providerNames: readonly string[] = providers.map(({ name }) => name).toSorted()

/** Returns whether the provider leaves the pod running until its node is gone, regardless of its budget and its preStop hooks. */
export function isSpared({ spec }: Pod, { sparingTaint }: Provider): boolean {
  return sparingTaint !== undefined && isTolerated(spec?.tolerations, sparingTaint)
}

function label(key: string): Provider['poolOf'] {
  return ({ metadata }) => metadata.labels?.[key]
}

/** A copy has no MachineConfigPools. By convention, each selects the role of its own name. */
function machineConfigPoolOf({ metadata: { labels = {}, annotations = {} } }: Node): string | undefined {
  if (!labels['node.openshift.io/os_id'] && !annotations['machineconfiguration.openshift.io/currentConfig']) return undefined
  const roles = Object.keys(labels).flatMap((key) => (key.startsWith(rolePrefix) ? key.slice(rolePrefix.length) : []))
  return roles.toSorted().find((role) => role !== 'worker') ?? 'worker'
}
