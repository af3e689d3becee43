/** Builds profiles by applying each extension point's enabled and disabled lists to upstream's default plugins. */
import { resources } from '../../client/resources.js'
import type { Plugin } from '../framework/plugin.js'
import { Profile } from '../framework/profile.js'
import { deferredPodScheduling } from '../plugins/deferred-pod-scheduling/deferred-pod-scheduling.js'
import { Devices } from '../plugins/dynamic-resources/devices.js'
import { dynamicResources, type DynamicResourcesArgs } from '../plugins/dynamic-resources/dynamic-resources.js'
import { type InterPodAffinityArgs, interPodAffinity } from '../plugins/inter-pod-affinity/inter-pod-affinity.js'
import { imageLocality } from '../plugins/image-locality/image-locality.js'
import { type NodeAffinityArgs, nodeAffinity } from '../plugins/node-affinity/node-affinity.js'
import { nodeDeclaredFeatures } from '../plugins/node-declared-features/node-declared-features.js'
import { nodeName } from '../plugins/node-name/node-name.js'
import { nodePorts } from '../plugins/node-ports/node-ports.js'
import { type BalancedAllocationArgs, balancedAllocation } from '../plugins/node-resources/balanced-allocation.js'
import { type NodeResourcesFitArgs, nodeResourcesFit } from '../plugins/node-resources/fit.js'
import { nodeUnschedulable } from '../plugins/node-unschedulable/node-unschedulable.js'
import { nodeVolumeLimits } from '../plugins/node-volume-limits/node-volume-limits.js'
import type { OwnerListers, PodTopologySpreadArgs } from '../plugins/pod-topology-spread/constraints.js'
import { podTopologySpread } from '../plugins/pod-topology-spread/pod-topology-spread.js'
import type { StorageListers } from '../plugins/volume-binding/claims.js'
import { type VolumeBindingArgs, volumeBinding } from '../plugins/volume-binding/volume-binding.js'
import { volumeRestrictions } from '../plugins/volume-restrictions/volume-restrictions.js'
import { volumeZone } from '../plugins/volume-zone/volume-zone.js'
import type { PluginDeps } from './plugin-deps.js'
import { schedulingGates } from '../plugins/scheduling-gates/scheduling-gates.js'
import { taintToleration } from '../plugins/taint-toleration/taint-toleration.js'
import { ConfigError, defaultSchedulerName, type ExtensionPoint, type ProfileConfig, type SchedulerConfig } from './config.js'
import { ignoredByScheduler } from './extenders.js'

type Args = Readonly<Record<string, unknown>>
/** The dependencies shared by all plugins of all profiles. */
interface SharedDeps extends PluginDeps {
  readonly devices: Devices
}

type Make = (args: Args, deps: SharedDeps) => Plugin

/**
 * Creates a placeholder, so that the configuration can name a plugin that the scheduler core implements: queue sorting, binding or
 * preemption.
 */
const named =
  (name: string): Make =>
  () => ({ name })

/** The default plugins, with upstream's order and weights. */
const defaults: readonly { readonly name: string; readonly weight: number; readonly make: Make }[] = [
  { name: 'SchedulingGates', weight: 0, make: schedulingGates },
  { name: 'PrioritySort', weight: 0, make: named('PrioritySort') },
  { name: 'NodeUnschedulable', weight: 0, make: nodeUnschedulable },
  { name: 'NodeName', weight: 0, make: nodeName },
  { name: 'TaintToleration', weight: 3, make: taintToleration },
  { name: 'NodeAffinity', weight: 2, make: (args) => nodeAffinity(args as NodeAffinityArgs) },
  { name: 'NodePorts', weight: 0, make: nodePorts },
  { name: 'NodeResourcesFit', weight: 1, make: (args, { devices }) => nodeResourcesFit(args as NodeResourcesFitArgs, devices) },
  { name: 'VolumeRestrictions', weight: 0, make: (_, deps) => volumeRestrictions(storageListers(deps)) },
  { name: 'NodeVolumeLimits', weight: 0, make: (_, deps) => nodeVolumeLimits(storageListers(deps)) },
  {
    name: 'VolumeBinding',
    weight: 1,
    make: (args, deps) => volumeBinding(args as VolumeBindingArgs, storageListers(deps), deps),
  },
  { name: 'VolumeZone', weight: 0, make: (_, deps) => volumeZone(storageListers(deps)) },
  { name: 'PodTopologySpread', weight: 2, make: (args, deps) => podTopologySpread(args as PodTopologySpreadArgs, ownerListers(deps)) },
  { name: 'InterPodAffinity', weight: 2, make: (args) => interPodAffinity(args as InterPodAffinityArgs) },
  { name: 'DynamicResources', weight: 2, make: (args, deps) => dynamicResources(args as DynamicResourcesArgs, deps.devices, deps) },
  { name: 'DefaultPreemption', weight: 0, make: named('DefaultPreemption') },
  {
    name: 'NodeResourcesBalancedAllocation',
    weight: 1,
    make: (args, { devices }) => balancedAllocation(args as BalancedAllocationArgs, devices),
  },
  { name: 'ImageLocality', weight: 1, make: imageLocality },
  { name: 'DefaultBinder', weight: 0, make: named('DefaultBinder') },
  { name: 'NodeDeclaredFeatures', weight: 0, make: nodeDeclaredFeatures },
  { name: 'DeferredPodScheduling', weight: 0, make: deferredPodScheduling },
]

export function profilesOf(config: SchedulerConfig, deps: PluginDeps): ReadonlyMap<string, Profile> {
  const shared = { ...deps, devices: devicesOf(deps) }
  return new Map(config.profiles.map((profile) => [profile.schedulerName ?? defaultSchedulerName, profileOf(profile, config, shared)]))
}

function profileOf(config: ProfileConfig, scheduler: SchedulerConfig, deps: SharedDeps): Profile {
  checkPluginNames(config)
  const args = new Map(config.pluginConfig?.map((each) => [each.name, each.args ?? {}]))
  // As upstream, the extenders' resources replace those that the profile lists.
  const ignoredResources = ignoredByScheduler(scheduler.extenders)
  if (ignoredResources.length > 0) args.set('NodeResourcesFit', { ...args.get('NodeResourcesFit'), ignoredResources })
  const plugins = new Map(defaults.map(({ name, make }) => [name, make(args.get(name) ?? {}, deps)]))
  const at = (...points: ExtensionPoint[]) =>
    enabledAt(config, points).flatMap(({ name, weight }) => {
      const plugin = plugins.get(name)
      return plugin ? [{ plugin, weight }] : []
    })
  const only = (...points: ExtensionPoint[]) => at(...points).map(({ plugin }) => plugin)
  const filter = only('filter', 'preFilter').filter(({ preFilter }) => preFilter)
  const isDeferredScheduling = ({ name }: Plugin) => name === 'DeferredPodScheduling'
  const evaluatesResizes = filter.some(isDeferredScheduling) && only('bind').some(isDeferredScheduling)
  const postFilter = only('postFilter')
  const preemptionArgs = args.get('DefaultPreemption') ?? {}
  return new Profile({
    schedulerName: config.schedulerName ?? defaultSchedulerName,
    preEnqueue: only('preEnqueue').filter(({ preEnqueue }) => preEnqueue),
    filter: filter.filter((plugin) => !isDeferredScheduling(plugin)),
    resizeFilter: evaluatesResizes ? filter.filter((plugin) => plugin.name === 'NodeResourcesFit' || isDeferredScheduling(plugin)) : [],
    score: at('score', 'preScore')
      .filter(({ plugin }) => plugin.score)
      .map(({ plugin, weight }) => ({ plugin, weight: weight || 1 })),
    reserve: only('reserve').filter(({ reserve, unreserve }) => reserve || unreserve),
    preBind: only('preBind').filter(({ preBind }) => preBind),
    postFilter: postFilter.filter((plugin) => plugin.postFilter),
    preemption: postFilter.some(({ name }) => name === 'DefaultPreemption')
      ? {
          minCandidateNodesPercentage: numberOr(preemptionArgs['minCandidateNodesPercentage'], 10),
          minCandidateNodesAbsolute: numberOr(preemptionArgs['minCandidateNodesAbsolute'], 100),
        }
      : undefined,
    percentageOfNodesToScore: config.percentageOfNodesToScore ?? scheduler.percentageOfNodesToScore,
  })
}

interface Enabled {
  readonly name: string
  readonly weight: number
}

/** Returns the enabled plugins. An extension point's own settings override multiPoint (KEP-2891). */
function enabledAt({ plugins }: ProfileConfig, points: readonly ExtensionPoint[]): Enabled[] {
  const everywhere = merged(defaults, plugins?.multiPoint)
  return points.reduce((list, point) => merged(list, plugins?.[point]), everywhere)
}

function merged(
  list: readonly Enabled[],
  set: { enabled?: readonly { name: string; weight?: number }[]; disabled?: readonly { name: string }[] } = {},
) {
  const disabled = new Set(set.disabled?.map(({ name }) => name))
  const kept = disabled.has('*') ? [] : list.filter(({ name }) => !disabled.has(name))
  const result = kept.map(({ name, weight }) => ({ name, weight }))
  for (const { name, weight } of set.enabled ?? []) {
    const same = result.findIndex((each) => each.name === name)
    const usual = list.find((each) => each.name === name)?.weight ?? defaults.find((each) => each.name === name)?.weight ?? 0
    const entry = { name, weight: weight || usual }
    if (same >= 0) result[same] = entry
    else result.push(entry)
  }
  return result
}

function storageListers({ informer }: PluginDeps): StorageListers {
  return {
    volumes: informer(resources.persistentVolumes),
    claims: informer(resources.persistentVolumeClaims),
    classes: informer<never>(resources.storageClasses).lister,
    csiNodes: informer<never>(resources.csiNodes).lister,
    csiDrivers: informer<never>(resources.csiDrivers).lister,
    capacities: informer<never>(resources.csiStorageCapacities).lister,
    attachments: informer(resources.volumeAttachments),
  }
}

function devicesOf({ informer, random }: PluginDeps): Devices {
  const claims = informer<never>(resources.resourceClaims)
  return new Devices(
    {
      claims,
      classes: informer<never>(resources.deviceClasses),
      slices: informer<never>(resources.resourceSlices),
      taintRules: informer<never>(resources.deviceTaintRules),
    },
    random,
  )
}

function ownerListers({ informer }: PluginDeps): OwnerListers {
  return {
    services: informer<never>(resources.services).lister,
    replicationControllers: informer<never>(resources.replicationControllers).lister,
    replicaSets: informer<never>(resources.replicaSets).lister,
    statefulSets: informer<never>(resources.statefulSets).lister,
  }
}

/** Throws ConfigError for a plugin that does not exist. */
export function checkPluginNames({ plugins, pluginConfig }: ProfileConfig): void {
  const known = (name: string) => defaults.some((each) => each.name === name)
  for (const [point, set] of Object.entries(plugins ?? {}))
    for (const { name } of [...(set?.enabled ?? []), ...(set?.disabled ?? [])])
      if (name !== '*' && !known(name)) throw new ConfigError(`plugins.${point}: the plugin "${name}" does not exist`)
  for (const { name } of pluginConfig ?? []) if (!known(name)) throw new ConfigError(`pluginConfig: the plugin "${name}" does not exist`)
}

function numberOr(value: unknown, otherwise: number): number {
  return typeof value === 'number' ? value : otherwise
}
