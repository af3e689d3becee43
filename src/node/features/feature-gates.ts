/**
 * --feature-gates by the rules of upstream's component-base: the gates of v1.36 with their stages and defaults. A gate that Quorate
 * cannot switch is refused when it is given another value than its default, as a flag is.
 */
import type { Logger } from '../../base/logger.js'
import type { Metrics } from '../../base/metrics.js'
import { FlagError, type Flags } from '../flags/flags.js'
import groups from './gates.json' with { type: 'json' }

export interface FeatureGate {
  readonly name: string
  /** As `kubernetes_feature_enabled` has it: none is that of general availability. */
  readonly stage: 'ALPHA' | 'BETA' | '' | 'DEPRECATED'
  readonly enabled: boolean
  /** Its default is the only value that it takes. */
  readonly locked: boolean
}

export const featureGates: ReadonlyMap<string, FeatureGate> = new Map(
  Object.entries(groups).flatMap(([group, names]) => {
    const [stage = '', value, lock] = group.split(' ')
    const gate = { stage: (stage === 'ga' ? '' : stage.toUpperCase()) as FeatureGate['stage'], enabled: value === 'on', locked: !!lock }
    return names.map((name) => [name, { name, ...gate }] as const)
  }),
)

/** Gates of upstream's inside: how it caches, queues, encodes or logs. Here either value is the same. */
const alike: ReadonlySet<string> = new Set([
  'APIServingWithRoutine',
  'ConcurrentWatchObjectDecode',
  'DeclarativeValidationBeta',
  'DeclarativeValidationTakeover',
  'DetectCacheInconsistency',
  'ListFromCacheSnapshot',
  'StorageNamespaceIndex',
  'WatchCacheInitializationPostStartHook',
  'AtomicFIFO',
  'ClientsAllowTLSCacheGC',
  'InOrderInformersBatchProcess',
  'InformerResourceVersion',
  'UnlockWhileProcessingFIFO',
  'WatchListClient',
  'ContextualLogging',
  'OpportunisticBatching',
  'SchedulerAsyncAPICalls',
  'SchedulerAsyncPreemption',
  'WindowsCPUAndMemoryAffinity',
  'WindowsGracefulNodeShutdown',
  'WindowsHostNetwork',
])

interface Switching {
  readonly component: string
  /** Gates that the component asks `isEnabled` of. */
  readonly switched?: readonly string[]
  readonly logger: Logger
}

export interface Features {
  readonly isEnabled: (gate: string) => boolean
  /** Adds `kubernetes_feature_enabled`. */
  measure(metrics: Metrics): void
}

/** Which gates are on, by the flag or by default. Throws FlagError, in upstream's words where upstream refuses too. */
export function featuresOf(flags: Flags, { component, switched = [], logger }: Switching): Features {
  const given = new Map<string, boolean>()
  for (const text of flags.list('feature-gates')) {
    const { gate, value } = parse(text)
    if (gate.locked && value !== gate.enabled)
      throw refusal(`cannot set feature gate ${gate.name} to ${value}, feature is locked to ${gate.enabled}`)
    if (value !== gate.enabled && !switched.includes(gate.name) && !alike.has(gate.name))
      throw new FlagError(
        `the feature gate ${gate.name}=${value} is known to ${component} but not implemented by Quorate`,
        `Leave it out, or give it its default, ${gate.enabled}.`,
      )
    const isStable = gate.stage === ''
    if (isStable || gate.stage === 'DEPRECATED')
      logger.warn(`Setting ${isStable ? 'GA' : 'deprecated'} feature gate. It will be removed in a future release`, { gate: text })
    given.set(gate.name, value)
  }
  const isEnabled = (name: string) => given.get(name) ?? featureGates.get(name)?.enabled ?? false
  return {
    isEnabled,
    measure(metrics) {
      const gauge = metrics.gauge('kubernetes_feature_enabled', 'Whether a feature is enabled: 1, or not: 0.', ['name', 'stage'])
      for (const { name, stage } of featureGates.values()) gauge.set([name, stage], isEnabled(name) ? 1 : 0)
    },
  }
}

const refusal = (why: string) => new FlagError(`invalid argument for "--feature-gates" flag: ${why}`)

/** "Name=true"; "kube:" before it names the component that all gates here belong to. */
function parse(text: string): { gate: FeatureGate; value: boolean } {
  const [name = '', value] = text.replace(/^kube:/, '').split('=', 2)
  if (value === undefined) throw refusal(`missing bool value for ${name}`)
  if (!/^(1|t|T|TRUE|true|True|0|f|F|FALSE|false|False)$/.test(value))
    throw refusal(`invalid value of ${name}=${value}, err: invalid syntax`)
  const gate = featureGates.get(name)
  if (!gate) throw refusal(`unrecognized feature gate: ${name}`)
  return { gate, value: /^[1tT]/.test(value) }
}
