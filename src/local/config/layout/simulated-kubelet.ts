/** The kubelet settings that simulated workers take. They derive from the stored settings, so they also reach existing clusters. */
import { isDeepStrictEqual } from 'node:util'
import { isCipherSuite, isTlsVersion } from '../../../components/tls-limits.js'
import type { FleetNode } from '../../../kubelet/fleet/fleet-node.js'
import type { StoredLayout } from './differences.js'
import type { ClusterSettings, NodeSettings } from './settings.js'

/** The fields were validated when the cluster was created. */
interface SimulatedFields {
  readonly allowedUnsafeSysctls?: readonly string[]
  readonly maxPods?: number
  readonly crashLoopBackOff?: { readonly maxContainerRestartPeriod?: string }
  readonly enableDebuggingHandlers?: boolean
  readonly tlsMinVersion?: string
  readonly tlsCipherSuites?: readonly string[]
}

export const simulatedKubeletFields: ReadonlySet<string> = new Set<keyof SimulatedFields>([
  'allowedUnsafeSysctls',
  'maxPods',
  'crashLoopBackOff',
  'enableDebuggingHandlers',
  'tlsMinVersion',
  'tlsCipherSuites',
])

export const sysctlsFlag = 'allowed-unsafe-sysctls'

const fieldsOf = (settings: ClusterSettings | undefined): SimulatedFields => settings?.kubelet ?? {}

/** Returns the flags of `quorate fleet` for the cluster's KubeletConfiguration. They also apply to Nodes with kwok's annotation. */
export function fleetKubeletFlags(settings: ClusterSettings | undefined): string[] {
  const { allowedUnsafeSysctls = [], crashLoopBackOff, enableDebuggingHandlers, tlsMinVersion, tlsCipherSuites = [] } = fieldsOf(settings)
  const restartPeriod = crashLoopBackOff?.maxContainerRestartPeriod
  return [
    ...allowedUnsafeSysctls.map((pattern) => `--${sysctlsFlag}=${pattern}`),
    ...(restartPeriod ? [`--max-container-restart-period=${restartPeriod}`] : []),
    ...(enableDebuggingHandlers === false ? ['--enable-debugging-handlers=false'] : []),
    ...(tlsMinVersion && isTlsVersion(tlsMinVersion) ? [`--tls-min-version=${tlsMinVersion}`] : []),
    ...tlsCipherSuites.filter(isCipherSuite).map((suite) => `--tls-cipher-suites=${suite}`),
  ]
}

/** Returns a function that gives a worker's own settings. As in a kubelet, a flag replaces the field of the KubeletConfiguration. */
export function workerKubelets(cluster: StoredLayout): (worker?: NodeSettings) => Pick<FleetNode, 'capacity' | 'allowedUnsafeSysctls'> {
  const { maxPods, allowedUnsafeSysctls = [] } = fieldsOf(cluster.settings)
  // A worker without a list of its own would also allow the sysctls of the pods that run on other nodes.
  const differsByNode = [...cluster.controlPlanes, ...cluster.workers].some(({ settings }) => flaggedSysctls(settings))
  return (worker) => ({
    capacity: maxPods ? { pods: String(maxPods), ...worker?.capacity } : worker?.capacity,
    allowedUnsafeSysctls: differsByNode ? (flaggedSysctls(worker) ?? allowedUnsafeSysctls) : undefined,
  })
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
