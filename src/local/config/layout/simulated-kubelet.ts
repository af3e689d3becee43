/** The kubelet settings that simulated workers take. They derive from the stored settings, so they also reach existing clusters. */
import { isDeepStrictEqual } from 'node:util'
import { parseFlags } from '../../../component-base/flags/flags.js'
import { withFlags } from '../../../components/kubelet/config-sources.js'
import { table } from '../../../components/kubelet/flags.js'
import { isCipherSuite, isTlsVersion } from '../../../components/tls-limits.js'
import { defaultReportMs, type GivenFrequencies, statusPeriodMs } from '../../../kubelet/configuration/status-period.js'
import { defaultCapacity, type FleetNode } from '../../../kubelet/fleet/fleet-node.js'
import { isThreshold, type NodeResources } from '../../../kubelet/nodes/allocatable.js'
import {
  type GivenReservations,
  hardThresholds,
  reservationFields,
  simulatedResources,
} from '../../../kubelet/nodes/simulated-resources.js'
import type { StoredLayout } from './differences.js'
import type { ClusterSettings, NodeSettings } from './settings.js'

/** The fields were validated when the cluster was created. */
interface SimulatedFields extends GivenFrequencies {
  readonly nodeLeaseDurationSeconds?: number
  readonly allowedUnsafeSysctls?: readonly string[]
  readonly maxPods?: number
  readonly crashLoopBackOff?: { readonly maxContainerRestartPeriod?: string }
  readonly enableDebuggingHandlers?: boolean
  readonly tlsMinVersion?: string
  readonly tlsCipherSuites?: readonly string[]
}

export const simulatedKubeletFields: ReadonlySet<string> = new Set([
  ...reservationFields,
  'nodeLeaseDurationSeconds',
  'nodeStatusUpdateFrequency',
  'nodeStatusReportFrequency',
  'allowedUnsafeSysctls',
  'maxPods',
  'crashLoopBackOff',
  'enableDebuggingHandlers',
  'tlsMinVersion',
  'tlsCipherSuites',
])

const sysctlsFlag = 'allowed-unsafe-sysctls'

/** The kubelet flags that a simulated worker stores. */
export const simulatedKubeletFlags: ReadonlySet<string> = new Set([
  sysctlsFlag,
  'kube-reserved',
  'system-reserved',
  'eviction-hard',
  'pods-per-core',
  'local-storage-capacity-isolation',
])

const fieldsOf = (settings: ClusterSettings | undefined): SimulatedFields => settings?.kubelet ?? {}

/** Returns the flags of `quorate fleet` for the cluster's KubeletConfiguration. They also apply to Nodes with kwok's annotation. */
export function fleetKubeletFlags(settings: ClusterSettings | undefined): string[] {
  const { allowedUnsafeSysctls = [], crashLoopBackOff, enableDebuggingHandlers, tlsMinVersion, tlsCipherSuites = [] } = fieldsOf(settings)
  const restartPeriod = crashLoopBackOff?.maxContainerRestartPeriod
  const { nodeLeaseDurationSeconds } = fieldsOf(settings)
  const reportMs = statusPeriodMs(fieldsOf(settings))
  return [
    ...(nodeLeaseDurationSeconds ? [`--node-lease-duration-seconds=${nodeLeaseDurationSeconds}`] : []),
    ...(reportMs === defaultReportMs ? [] : [`--node-status-report-frequency=${reportMs}ms`]),
    ...(settings?.dnsDomain ? [`--cluster-domain=${settings.dnsDomain}`] : []),
    ...allowedUnsafeSysctls.map((pattern) => `--${sysctlsFlag}=${pattern}`),
    ...(restartPeriod ? [`--max-container-restart-period=${restartPeriod}`] : []),
    ...(enableDebuggingHandlers === false ? ['--enable-debugging-handlers=false'] : []),
    ...(tlsMinVersion && isTlsVersion(tlsMinVersion) ? [`--tls-min-version=${tlsMinVersion}`] : []),
    ...tlsCipherSuites.filter(isCipherSuite).map((suite) => `--tls-cipher-suites=${suite}`),
  ]
}

/** Returns a function that gives a worker's own settings. As in a kubelet, a flag replaces the field of the KubeletConfiguration. */
export function workerKubelets(
  cluster: StoredLayout,
): (worker?: NodeSettings) => Pick<FleetNode, 'capacity' | 'allocatable' | 'allowedUnsafeSysctls' | 'evictionHard'> {
  const { allowedUnsafeSysctls = [] } = fieldsOf(cluster.settings)
  // A worker without a list of its own would also allow the sysctls of the pods that run on other nodes.
  const differsByNode = [...cluster.controlPlanes, ...cluster.workers].some(({ settings }) => flaggedSysctls(settings))
  return (worker) => ({
    ...workerResources(cluster.settings, worker),
    ...workerEviction(cluster.settings, worker),
    allowedUnsafeSysctls: differsByNode ? (flaggedSysctls(worker) ?? allowedUnsafeSysctls) : undefined,
  })
}

/** Returns the resources of a worker, where they differ from the defaults. */
export function workerResources(settings: ClusterSettings | undefined, worker: NodeSettings = {}): Partial<NodeResources> {
  const { maxPods } = fieldsOf(settings)
  const capacity = maxPods ? { pods: String(maxPods), ...worker.capacity } : worker.capacity
  return simulatedResources({ ...defaultCapacity, ...capacity }, reservationsOf(settings, worker)) ?? { capacity }
}

/** Memory is the only scripted usage that can meet a threshold. */
function workerEviction(settings: ClusterSettings | undefined, worker: NodeSettings = {}): Pick<FleetNode, 'evictionHard'> {
  const threshold = hardThresholds(reservationsOf(settings, worker))['memory.available']
  return threshold && isThreshold(threshold) ? { evictionHard: { 'memory.available': threshold } } : {}
}

function reservationsOf(settings: ClusterSettings | undefined, worker: NodeSettings): GivenReservations {
  const argv = worker.kubeletArgs?.map(({ name, value }) => `--${name}=${value}`)
  const fields = settings?.kubelet ?? {}
  return argv ? withFlags(fields, parseFlags(table, argv), table.definitions) : fields
}

function flaggedSysctls({ kubeletArgs = [] }: NodeSettings = {}): string[] | undefined {
  const flags = kubeletArgs.filter(({ name }) => name === sysctlsFlag)
  return flags.length > 0 ? flags.flatMap(({ value }) => value.split(',').flatMap((pattern) => pattern.trim() || [])) : undefined
}

/** Returns the flags that all workers have. An added worker gets them too, because it would otherwise reject the others' pods. */
export function sharedKubeletArgs({ workers }: StoredLayout): NodeSettings['kubeletArgs'] {
  const [first, ...others] = workers.map(({ settings }) => settings?.kubeletArgs)
  return others.every((args) => isDeepStrictEqual(args, first)) ? first : undefined
}
