/** Reads a KubeSchedulerConfiguration file, and finds the fields in it that have no effect. */
import { parseShapedFile } from '../../api/codec/yaml/shaped-file.js'
import { type Logger, silentLogger } from '../../base/logger.js'
import {
  changesResult,
  type FieldRule,
  type IgnoredSetting,
  ignoredFields,
  noProfiler,
  noRateLimit,
  tuning,
  unusedInKubernetes,
} from '../../component-base/ignored/ignored-settings.js'
import { type ProfileConfig, type SchedulerConfig, schedulerConfigOf } from '../../scheduler/config/config.js'
import { checkPluginNames } from '../../scheduler/config/profiles.js'
import { schedulerConfigShape } from '../../scheduler/config/shape.js'
import { ignoredByScheduler, usesTls } from '../../scheduler/config/extenders.js'

export interface SchedulerFile {
  readonly config: SchedulerConfig
  readonly ignored: readonly IgnoredSetting[]
}

const rules: Readonly<Record<string, FieldRule>> = {
  parallelism: { reason: 'the scheduler evaluates nodes on one thread', impact: tuning, accepted: [16, 1] },
  'leaderElection.resourceLock': { reason: 'the scheduler always uses a Lease', impact: changesResult, accepted: ['leases'] },
  'clientConnection.qps': { ...noRateLimit, accepted: [0, 50] },
  'clientConnection.burst': { ...noRateLimit, accepted: [0, 100] },
  enableProfiling: { ...noProfiler, accepted: [false] },
  enableContentionProfiling: { ...noProfiler, accepted: [false] },
}

/** The extension points at which plugins cannot be switched, and the built-in steps that stand in for plugins there. */
const fixedPoints = new Set([
  'queueSort',
  'permit',
  'bind',
  'postBind',
  'placementGenerate',
  'placementScore',
  'placementFeasible',
  'podGroupPostFilter',
])
const fixedPlugins = new Set(['PrioritySort', 'DefaultBinder'])

/** The arguments that each plugin reads. */
const pluginArgs: Readonly<Record<string, readonly string[]>> = {
  DefaultPreemption: ['minCandidateNodesPercentage', 'minCandidateNodesAbsolute'],
  DynamicResources: ['bindingTimeout'],
  InterPodAffinity: ['hardPodAffinityWeight', 'ignorePreferredTermsOfExistingPods'],
  NodeAffinity: ['addedAffinity'],
  NodeResourcesBalancedAllocation: ['resources'],
  NodeResourcesFit: ['ignoredResources', 'ignoredResourceGroups', 'scoringStrategy'],
  PodTopologySpread: ['defaultConstraints', 'defaultingType'],
  VolumeBinding: ['bindTimeoutSeconds', 'shape'],
}

/** Returns the configuration and every field without effect, including unknown ones. Throws as the scheduler would when it starts. */
export function checkSchedulerFile(text: string, source: string, logger: Logger = silentLogger): SchedulerFile {
  const unknown: IgnoredSetting[] = []
  const onUnknown = (paths: string[]) =>
    unknown.push(...paths.map((setting): IgnoredSetting => ({ setting, reason: 'the scheduler has no such field', impact: changesResult })))
  const { config, ignored } = schedulerFileOf(parseShapedFile(text, source, { shape: schedulerConfigShape, logger, onUnknown }))
  return { config, ignored: [...unknown, ...ignored] }
}

/** Throws ConfigError for a configuration that the scheduler cannot run with. */
export function schedulerFileOf(document: unknown): SchedulerFile {
  const config = schedulerConfigOf(document)
  config.profiles.forEach(checkPluginNames)
  const ignored = [
    ...ignoredFields(document, rules),
    ...config.profiles.flatMap((profile, index) => ignoredInProfile(profile, `profiles[${index}]`)),
    ...ignoredByExtenders(config),
  ]
  return { config, ignored }
}

function ignoredInProfile({ plugins, pluginConfig }: ProfileConfig, path: string): IgnoredSetting[] {
  const points = Object.entries(plugins ?? {}).flatMap(([point, set]): IgnoredSetting | [] => {
    const { enabled, disabled } = set ?? {}
    const isChanged =
      disabled?.some(({ name }) => fixedPlugins.has(name)) ||
      (fixedPoints.has(point) &&
        enabled?.some(({ name }) => !fixedPlugins.has(name) && !(point === 'bind' && name === 'DeferredPodScheduling')))
    return isChanged
      ? {
          setting: `${path}.plugins.${point}`,
          reason: 'the scheduler always sorts pods by priority and binds them itself',
          impact: changesResult,
        }
      : []
  })
  const args = (pluginConfig ?? []).flatMap(({ name, args: given }, index) =>
    Object.keys(given ?? {})
      .filter((key) => !['apiVersion', 'kind', ...(pluginArgs[name] ?? [])].includes(key))
      .map(
        (key): IgnoredSetting => ({
          setting: `${path}.pluginConfig[${index}].args.${key}`,
          reason: `Quorate's ${name} plugin does not read it`,
          impact: name === 'DynamicResources' && key === 'filterTimeout' ? tuning : changesResult,
        }),
      ),
  )
  return [...points, ...args]
}

function ignoredByExtenders({ extenders, profiles }: SchedulerConfig): IgnoredSetting[] {
  const tls = extenders.flatMap((extender, index) =>
    (['enableHTTPS', 'tlsConfig'] as const)
      .filter((field) => extender[field] && !usesTls(extender))
      .map((field) => ({
        setting: `extenders[${index}].${field}`,
        reason: 'urlPrefix does not start with https://',
        impact: unusedInKubernetes,
      })),
  )
  if (ignoredByScheduler(extenders).length === 0) return tls
  const reason = 'the resources with ignoredByScheduler in extenders replace it'
  const replaced = profiles.flatMap(({ pluginConfig }, index) =>
    (pluginConfig ?? []).flatMap(({ name, args }, at) =>
      name === 'NodeResourcesFit' && args?.['ignoredResources']
        ? { setting: `profiles[${index}].pluginConfig[${at}].args.ignoredResources`, reason, impact: unusedInKubernetes }
        : [],
    ),
  )
  return [...tls, ...replaced]
}
