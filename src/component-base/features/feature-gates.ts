/**
 * Parses --feature-gates by the rules of upstream's component-base, with the gates of the served Kubernetes release. If Quorate cannot
 * switch a gate, the flag accepts only its default value. For a configuration file, the other value is returned as an ignored
 * setting that changes a result.
 */
import { kubernetesVersion } from '../../api/version.js'
import type { Logger } from '../../base/logger.js'
import type { Metrics } from '../../base/metrics.js'
import { isRecord } from '../../base/record.js'
import { useUpstream } from '../../base/use-upstream.js'
import { warning } from '../../base/warning.js'
import { FlagError, type Flags } from '../flags/flags.js'
import { changesResult, type IgnoredSetting, tuning, unusedInKubernetes } from '../ignored/ignored-settings.js'
import groups from './gates.json' with { type: 'json' }

export interface FeatureGate {
  readonly name: string
  /** The `stage` label of `kubernetes_feature_enabled`. It is empty for a GA feature. */
  readonly stage: 'ALPHA' | 'BETA' | '' | 'DEPRECATED'
  readonly enabled: boolean
  /** Whether the gate is locked to its default. */
  readonly locked: boolean
}

function gatesOf(table: Readonly<Record<string, readonly string[]>>): FeatureGate[] {
  return Object.entries(table).flatMap(([group, names]) => {
    const [stage = '', value, lock] = group.split(' ')
    const gate = { stage: (stage === 'ga' ? '' : stage.toUpperCase()) as FeatureGate['stage'], enabled: value === 'on', locked: !!lock }
    return names.map((name) => ({ name, ...gate }))
  })
}

export const featureGates: ReadonlyMap<string, FeatureGate> = new Map(gatesOf(groups).map((gate) => [gate.name, gate]))

/** Gates for Kubernetes internals, such as caching, queuing and logging, and for Windows nodes. Either value is accepted, but has no effect. */
export const gatesWithoutEffect: ReadonlySet<string> = new Set([
  'AllocatorPoolBufferCap',
  'APIServingWithRoutine',
  'ConcurrentWatchObjectDecode',
  'ConsistentGetFromCache',
  'CRIListStreaming',
  'DeclarativeValidationBeta',
  'DetectCacheInconsistency',
  'EtcdRangeStream',
  'HPAOptimizedSelectorStore',
  'NFTablesNetlink',
  'OpenAPIV2LazyBuild',
  'WatchCacheStallResume',
  'WatchFromStorageWithoutPrevKV',
  'WatchListCompression',
  'ListFromCacheSnapshot',
  'StorageNamespaceIndex',
  'AtomicFIFO',
  'ClientsAllowConnectionPool',
  'ClientsAllowConnectionPoolFailureAvoidance',
  'ClientsAllowTLSCacheGC',
  'InOrderInformersBatchProcess',
  'InformerResourceVersion',
  'UnlockWhileProcessingFIFO',
  'WatchListClientConcurrentDecoding',
  'ContextualLogging',
  'OpportunisticBatching',
  'SchedulerAsyncAPICalls',
  'SchedulerAsyncPreemption',
  'SchedulerPreQueueingHints',
  'WindowsCPUAndMemoryAffinity',
  'WindowsGracefulNodeShutdown',
])

/** The gates that kube-apiserver switches. The other components accept them, because users often give one list of gates to all. */
export const apiServerGates: ReadonlySet<string> = new Set([
  'APIResponseCompression',
  'APIServerIdentity',
  'CertificateSigningRequestMLDSA',
  'MutatingAdmissionPolicy',
  'PodCertificateMLDSA',
  'PodTopologyLabelsAdmission',
  'ServiceAccountTokenMLDSA',
])

/** Either value of this gate changes the default of some beta gates. */
const allBeta = 'AllBeta'

export interface GateOptions {
  readonly component: string
  /** The gates that the component checks with `isEnabled`. */
  readonly switched?: readonly string[]
}

interface Switching extends GateOptions {
  readonly logger: Logger
  /** The `featureGates` field of the component's configuration file. The flag takes precedence. */
  readonly configured?: unknown
}

export interface Features {
  readonly isEnabled: (gate: string) => boolean
  /** Adds `kubernetes_feature_enabled`. */
  measure(metrics: Metrics): void
}

/** Returns the state of the feature gates. Throws FlagError, with upstream's message if upstream also rejects the setting. */
export function featuresOf(flags: Flags, { logger, configured, ...options }: Switching): Features {
  const given = new Map<string, boolean>()
  for (const { name, value } of [...configuredGates(configured), ...flagGates(flags, options)]) {
    const gate = featureGates.get(name)
    if (!gate || typeof value !== 'boolean' || !accepts(gate, value, options)) continue
    const isStable = gate.stage === ''
    if (isStable || gate.stage === 'DEPRECATED')
      logger.warn(
        warning(`Setting ${isStable ? 'GA' : 'deprecated'} feature gate. It will be removed in a future release`, { sameAs: 'Kubernetes' }),
        {
          gate: `${name}=${value}`,
        },
      )
    given.set(name, value)
  }
  const isEnabled = (name: string) => given.get(name) ?? featureGates.get(name)?.enabled ?? false
  return {
    isEnabled,
    measure(metrics) {
      const gauge = metrics.gauge('kubernetes_feature_enabled', '1 if the feature gate is enabled, and 0 if it is disabled.', [
        'name',
        'stage',
      ])
      for (const { name, stage } of featureGates.values()) gauge.set([name, stage], isEnabled(name) ? 1 : 0)
    },
  }
}

/** Returns the items of --feature-gates that are accepted but have no effect. Throws as `featuresOf` does. */
export function ignoredGates(flags: Flags, options: GateOptions): IgnoredSetting[] {
  return flagGates(flags, options).flatMap((gate) => ignoredGate(gate, options))
}

/** Returns the entries of a file's `featureGates` field that have no effect, including those that the flag would reject. */
export function ignoredConfiguredGates(configured: unknown, options: GateOptions): IgnoredSetting[] {
  if (configured !== undefined && configured !== null && !isRecord(configured))
    return [{ setting: 'featureGates', reason: 'it must map the names of gates to true or false', impact: changesResult }]
  return configuredGates(configured).flatMap((gate) => ignoredGate(gate, options))
}

/** Returns the entries of a file's `featureGates` field that Kubernetes itself rejects. */
export function invalidConfiguredGates(configured: unknown, component: string): IgnoredSetting[] {
  const switched = [...featureGates.keys()]
  return ignoredConfiguredGates(configured, { component, switched })
}

interface GateSetting {
  readonly setting: string
  readonly name: string
  readonly value: unknown
}

function configuredGates(configured: unknown): GateSetting[] {
  return Object.entries(isRecord(configured) ? configured : {}).map(([name, value]) => ({ setting: `featureGates.${name}`, name, value }))
}

function flagGates(flags: Flags, options: GateOptions): GateSetting[] {
  return flags.list('feature-gates').map((text) => {
    const { name, value } = parse(text)
    const gate = featureGates.get(name)
    if (!gate || !accepts(gate, value, options)) throw rejection(name, value, options.component)
    return { setting: `--feature-gates=${text}`, name, value }
  })
}

function accepts({ name, enabled, locked }: FeatureGate, value: boolean, { switched = [] }: GateOptions): boolean {
  if (name === allBeta) return false
  return value === enabled || (!locked && (switched.includes(name) || gatesWithoutEffect.has(name) || apiServerGates.has(name)))
}

function ignoredGate({ setting, name, value }: GateSetting, { component, switched = [] }: GateOptions): IgnoredSetting | [] {
  const gate = featureGates.get(name)
  if (!gate)
    return {
      setting,
      reason: `Kubernetes ${kubernetesVersion} has no such feature gate. ${useOtherVersion(component)}`,
      impact: changesResult,
    }
  if (typeof value !== 'boolean') return { setting, reason: 'the value must be true or false', impact: changesResult }
  if (value === gate.enabled && name !== allBeta) return []
  if (gate.locked)
    return { setting, reason: `the feature gate is locked to ${gate.enabled}. ${useOtherVersion(component)}`, impact: changesResult }
  if (switched.includes(name)) return []
  if (apiServerGates.has(name)) return { setting, reason: `${component} does not read this gate`, impact: unusedInKubernetes }
  return {
    setting,
    reason: `changing this gate is not implemented in Quorate's ${component}. ${useUpstream(component)}`,
    impact: gatesWithoutEffect.has(name) ? tuning : changesResult,
  }
}

const invalidArgument = (why: string, remedy?: string) => new FlagError(`invalid argument for "--feature-gates" flag: ${why}`, remedy)
const useOtherVersion = (component: string): string => `${useUpstream(component)} with a version in which the gate can be set`

function rejection(name: string, value: boolean, component: string): FlagError {
  const gate = featureGates.get(name)
  const remedy = `${useOtherVersion(component)}.`
  if (!gate) return invalidArgument(`unrecognized feature gate: ${name}`, remedy)
  if (gate.locked) return invalidArgument(`cannot set feature gate ${name} to ${value}, feature is locked to ${gate.enabled}`, remedy)
  return new FlagError(
    `cannot set feature gate ${name}=${value}: changing it is not implemented in Quorate's ${component}`,
    `Remove the gate from --feature-gates. ${useUpstream(component)}.`,
  )
}

/** Parses "Name=true". The optional prefix "kube:" names the component that all of these gates belong to. */
function parse(text: string): { name: string; value: boolean } {
  const [name = '', value] = text.replace(/^kube:/, '').split('=', 2)
  if (value === undefined) throw invalidArgument(`missing bool value for ${name}`)
  if (!/^(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)$/.test(value))
    throw invalidArgument(`invalid value of ${name}=${value}, err: invalid syntax`)
  return { name, value: /^[1tT]/.test(value) }
}
