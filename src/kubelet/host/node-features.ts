/**
 * Assembles the services that a node with real containers needs in addition to its runtime: volumes, cgroups, devices, pressure
 * conditions, eviction, image garbage collection and graceful shutdown. They are opened before the kubelet and started with it.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { allContainers } from '../../api/pods/containers.js'
import { quantityMilliValue, quantityValue } from '../../api/quantity.js'
import type { NodeStatus, Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Metrics } from '../../base/metrics.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import type { Client } from '../../client/client.js'
import { type CgroupDriver, cgroupName } from '../cgroups/names.js'
import { type GroupTimer, PodCgroups, timedFiles } from '../cgroups/pod-cgroups.js'
import type { DeviceManager } from '../devices/device-manager.js'
import type { DynamicResources } from '../dynamic-resources/dynamic-resources.js'
import { EvictionManager } from '../eviction/eviction-manager.js'
import { NodePressure } from '../eviction/node-pressure.js'
import { thresholdsOf } from '../eviction/signals.js'
import { ImageCollector, type ImageStore } from '../garbage/image-gc.js'
import type { Kubelet } from '../kubelet.js'
import { CgroupTree } from '../machine/cgroup-tree.js'
import { blockDeviceBytes } from '../machine/block-devices.js'
import { ContainerUsage } from '../machine/container-usage.js'
import { NodeSampler } from '../machine/node-stats.js'
import { PluginWatcher } from '../machine/plugin-watcher.js'
import { LinuxMachine } from '../machine/linux.js'
import { recordRootControllers } from '../machine/root-controllers.js'
import { SystemdSlices } from '../machine/systemd-slices.js'
import { PodUses } from '../machine/pod-use.js'
import type { NodeMetrics } from '../metrics/node-metrics.js'
import { VolumeMetrics } from '../metrics/volume-metrics.js'
import { nodeResources, type NodeResources } from '../nodes/allocatable.js'
import type { NodeState } from '../nodes/node-object.js'
import { appArmorFailure, supplementalGroupsFailure } from '../pods/admission.js'
import { isActive, isTerminalPhase } from '../pods/containers.js'
import type { PodFailure } from '../pods/status.js'
import { sysctlFailure } from '../pods/sysctls.js'
import type { Runtime } from '../runtime.js'
import { CsiNode } from '../volumes/csi/csi-node.js'
import { CsiDrivers } from '../volumes/csi/registration.js'
import { followKernelLog, type OomVictim } from '../machine/kernel-log.js'
import { Logind } from '../machine/logind.js'
import { ShutdownManager } from '../shutdown/shutdown-manager.js'
import type { KubeletServerOptions } from '../server/kubelet-server.js'
import type { VolumeManager } from '../volumes/volume-manager.js'
import { type ImageFiles, imageVolume } from '../volumes/image/image.js'
import { systemMounter } from '../volumes/mounter.js'
import { openPodResources } from '../volumes/open.js'
import type { HostedDeps } from '../../client/hosted.js'
import { openDevicePlugins } from './device-plugins.js'
import { openDynamicResources } from './dynamic-resources.js'
import { type NodeSwap, nodeSwap } from './swap.js'
import type { KubeletConfiguration } from '../configuration/kubelet-fields.js'

export interface NodeFeaturesOptions {
  /** Reports a setting that this host cannot honor. It throws unless the node may start anyway. */
  readonly cannotHonor: (setting: string, reason: string) => void
  readonly deps: HostedDeps
  readonly client: Client
  readonly configuration: KubeletConfiguration
  /** The driver in use, which takes precedence over the one in `configuration`. */
  readonly cgroupDriver: CgroupDriver
  /** The resolved path of --root-dir. */
  readonly rootDir: string
  readonly nodeName: string
  hostIps(): readonly string[]
  /** Provides image volumes, if the runtime supports them. */
  readonly imageFiles?: ImageFiles
  /** Where the runtime keeps its images. */
  imagesDir?(): string | undefined
  /** Returns the runtime's handlers and features. */
  abilities(): Pick<NodeStatus, 'runtimeHandlers' | 'features'>
  /** Returns the handler of the pod's RuntimeClass, or "" for the default handler. */
  runtimeHandler(pod: Pod): Promise<string>
  /** Returns the sandbox image, if the runtime reports it. */
  sandboxImage?(): Promise<string | undefined>
  /** The node's metrics and their registry. */
  readonly counted: NodeMetrics
  readonly metrics: Metrics
  /** Returns the Ready condition, or undefined if the runtime is healthy. */
  ready?(): NodeState | undefined
}

export interface NodeFeatures {
  readonly volumes: VolumeManager
  readonly csiNode: CsiNode
  readonly machine: LinuxMachine
  readonly uses: PodUses
  readonly cgroupVersion: 1 | 2
  readonly swap: NodeSwap
  readonly resources: NodeResources
  /** Returns MemoryPressure, DiskPressure, PIDPressure and Ready, for NodeDescription.conditions. */
  conditions(): readonly NodeState[]
  /** Manages the devices of device plugins. */
  readonly devices: DeviceManager
  /** Manages the devices of ResourceClaims. */
  readonly claims: DynamicResources
  /** Records a Warning event for a pod. */
  warn(pod: Pod, reason: string, message: string): void
  /** Returns the reason to reject a pod at admission, if any. */
  admissionCheck(pod: Pod): PodFailure | undefined
  /** Returns the parent cgroup of a pod's sandbox. */
  cgroupParent(pod: Pod): string
  /** Creates or updates the pod's cgroup. The runtime calls it before it creates the sandbox. */
  prepare(pod: Pod): Promise<void>
  /** Raises the limits of the pod's cgroup to cover both specs. */
  widen(before: Pod, after: Pod): Promise<void>
  /** Frees the devices and the cgroup of a terminated pod. */
  release(uid: string): Promise<void>
  /** Cleans up after pods that are not in `uids`. */
  sweep(uids: ReadonlySet<string>): Promise<void>
  /** Supplies statistics to the kubelet server. */
  readonly measured: NonNullable<KubeletServerOptions['measured']>
  start(kubelet: Kubelet, runtime: Runtime, images?: ImageStore): void
  stop(): Promise<void>
}

export async function openNodeFeatures(options: NodeFeaturesOptions): Promise<NodeFeatures> {
  const { deps, client, configuration, rootDir, hostIps, imagesDir } = options
  const { clock, random, logger, resolvePath } = deps
  const tree = await CgroupTree.open()
  const podsGroup = cgroupName(options.cgroupDriver, configuration.cgroupRoot, ['kubepods']).path
  const machine = new LinuxMachine({ rootDir, cgroups: tree, podsGroup, imagesDir: () => imagesDir?.() })
  const resources = nodeResources(await machine.capacity(), configuration)
  const { counted } = options
  const cgroups = podCgroups(tree, options, resources, (operation, change) => counted.cgroupChanged(operation, change))
  const imagesApart = await haveOwnFileSystem(machine, rootDir, imagesDir?.())
  const hasAppArmor = machine.hasAppArmor()
  recordRootControllers()
  const limits = await startCgroups(cgroups, options)
  const swap = await nodeSwap(machine, configuration, logger, options.cannotHonor)
  const imagesPlace = () => imagesDir?.()
  const sampler = new NodeSampler({ clock, logger, machine, cgroups: tree, rootDir, imagesDir: imagesPlace })
  let kubelet: Kubelet | undefined
  let runtime: Runtime | undefined
  let images: ImageCollector | undefined
  let stopKernelLog: () => void = () => undefined
  const uses = new PodUses({
    clock,
    rootDir,
    cgroups: tree,
    cgroupOf: (pod) => cgroups.path(pod),
    stats: (uid) => runtime?.stats(uid) ?? [],
  })
  const connect = (socketPath: string) => new GrpcClient({ socketPath, clock })
  const csiNode = new CsiNode(client, options.nodeName)
  const csi = new CsiDrivers({ client, clock, random, logger, csiNode, connect })
  const dynamic = openDynamicResources(
    { rootDir, client, nodeName: options.nodeName, connect, onHealth: () => kubelet?.workers.wakeAll() },
    deps,
  )
  const plugins = openDevicePlugins(rootDir, deps, () => {
    kubelet?.keeper.stateChanged(options.nodeName)
    kubelet?.workers.wakeAll()
  })
  const registry = new PluginWatcher({
    clock,
    logger,
    connect,
    directory: join(rootDir, 'plugins_registry'),
    resolve: resolvePath,
    handlers: { CSIPlugin: csi, DRAPlugin: dynamic.drivers, DevicePlugin: plugins.manager },
  })
  const warn: NodeFeatures['warn'] = (pod, reason, message) =>
    kubelet?.recorder.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Warning', reason, message)
  const volumes = openPodResources({
    client,
    clock,
    random,
    logger,
    rootDir,
    clusterDomain: configuration.clusterDomain || 'cluster.local',
    resolve: resolvePath,
    node: { allocatable: () => resources.allocatable, hostIps },
    types: options.imageFiles ? [imageVolume(systemMounter(rootDir), options.imageFiles)] : [],
    async recursiveReadOnly(pod) {
      const handler = await options.runtimeHandler(pod)
      return options.abilities().runtimeHandlers?.find(({ name }) => name === handler)?.features?.recursiveReadOnlyMounts === true
    },
    csi: {
      nodeName: options.nodeName,
      drivers: csi,
      hasSeLinux: existsSync('/sys/fs/selinux/enforce'),
      isReported: (volume) => kubelet?.node.node?.status?.volumesInUse?.includes(volume) ?? false,
    },
    onInUse: () => kubelet?.keeper.stateChanged(options.nodeName),
    changed: (plugin, operation, change) => counted.volumeChanged(plugin, operation, change),
    onWarning: warn,
  })
  await volumes.reconstruct()
  const pressure = new NodePressure({
    clock,
    logger,
    manager: new EvictionManager({
      thresholds: thresholdsOf(configuration),
      transitionMs: configuration.evictionPressureTransitionPeriod,
      graceSecondsMax: configuration.evictionMaxPodGracePeriod,
      imagesApart,
      limitsLocalStorage: configuration.localStorageCapacityIsolation,
    }),
    observe: () => machine.observe(),
    candidates: async (pressure) => {
      const running = activePods(kubelet)
      // If the runtime fails, an eviction by older statistics is better than none.
      if (pressure) await runtime?.refreshStats?.().catch(() => undefined)
      return Promise.all(running.map(async (pod) => ({ pod, use: await uses.of(pod, pressure === 'DiskPressure') })))
    },
    async reclaim(signal) {
      if (imagesApart && signal.startsWith('nodefs')) return
      for (const uid of endedPods(kubelet)) await runtime?.removePod(uid)
      await images?.removeUnused()
    },
    onEviction: (signal) => counted.evicted(signal),
  })
  const volumeMetrics = new VolumeMetrics(options.metrics, {
    clock,
    volumes: () => volumes.volumes(),
    fileSystem: (path) => machine.fileSystem(path),
    blockDeviceBytes,
  })
  const usage = new ContainerUsage({
    cgroups: tree,
    machine,
    above: cgroups.above(),
    cgroupOf: (pod) => cgroups.path(pod),
    directories: () => [rootDir, imagesDir?.() ?? rootDir],
    sandboxImage: () => options.sandboxImage?.() ?? Promise.resolve(undefined),
  })
  const shutdown = new ShutdownManager({
    clock,
    logger,
    notice: new Logind(),
    periods: {
      shutdownGracePeriodMs: configuration.shutdownGracePeriod,
      criticalGracePeriodMs: configuration.shutdownGracePeriodCriticalPods,
      byPriority: configuration.shutdownGracePeriodByPodPriority,
    },
  })
  return {
    volumes,
    csiNode,
    warn,
    machine,
    uses,
    resources,
    cgroupVersion: tree.version,
    swap,
    conditions: () =>
      pressure.conditions().map((state) => (state.type === 'Ready' ? (shutdown.state() ?? options.ready?.() ?? state) : state)),
    devices: plugins.manager,
    claims: dynamic.claims,
    admissionCheck: (pod) =>
      shutdown.rejection() ??
      sysctlFailure(pod, configuration.allowedUnsafeSysctls) ??
      appArmorFailure(pod, hasAppArmor) ??
      supplementalGroupsFailure(pod, options.abilities()) ??
      pressure.rejection(pod) ??
      plugins.manager.admit(pod),
    cgroupParent: (pod) => cgroups.parent(pod),
    async prepare(pod) {
      if (limits) await cgroups.ensure(pod)
    },
    async widen(before, after) {
      if (limits) await cgroups.widen(before, after)
    },
    async release(uid) {
      uses.forget(uid)
      plugins.manager.release(uid)
      if (limits) await cgroups.remove(uid)
    },
    async sweep(uids) {
      await volumes.sweep(uids)
      plugins.manager.sweep(uids)
      if (!limits) return
      await cgroups.sweep(uids)
      await cgroups.follow(activePods(kubelet))
    },
    measured: {
      node: () => sampler.latest,
      refresh: () => sampler.sample(),
      diskOf: (uid) => [...uses.known(uid)].map(([name, used]) => ({ name, ...used })),
      usage,
      volumes: () => volumeMetrics.measure(),
    },
    start(started, of, store) {
      kubelet = started
      runtime = of
      images = store && imageCollector(store, options, started)
      sampler.start()
      const { workers, keeper, nodeEvent } = started
      const runs = (uid: string) => of.pod(uid)?.containers.some(isActive) ?? false
      const host = {
        evict: (uid: string, podFailure: PodFailure) => workers.evict(uid, podFailure),
        changed: () => keeper.stateChanged(options.nodeName),
      }
      pressure.start({
        ...host,
        nodeName: options.nodeName,
        isActive: (uid) => volumes.holds(uid) || runs(uid),
        event: nodeEvent,
      })
      shutdown.start({
        ...host,
        isActive: runs,
        pods: () => activePods(started),
        event: (message) => nodeEvent('Normal', 'Shutdown', message),
      })
      images?.start()
      stopKernelLog = watchSystemOom(deps, ({ process: name, pid }) => {
        nodeEvent('Warning', 'SystemOOM', `System OOM encountered, victim process: ${name}, pid: ${pid}`)
      })
      // Upstream's kubelet starts on cgroup v1 only if failCgroupV1 is false.
      if (tree.version === 1) nodeEvent('Warning', 'CgroupV1', 'cgroup v1 support is deprecated, please migrate to cgroup v2')
      if (limits && configuration.enforceNodeAllocatable.includes('pods'))
        nodeEvent('Normal', 'NodeAllocatableEnforced', 'Updated Node Allocatable limit across pods')
      const pods = {
        active: () => activePods(started),
        find: (namespace: string, name: string) => workers.find(namespace, name)?.pod,
        claimedBy(pod: Pod, name: string) {
          const container = allContainers(pod.spec).find((each) => each.name === name)
          return container ? dynamic.claims.claimedBy(pod, container) : []
        },
      }
      plugins
        .start(pods)
        .catch((error: unknown) => logger.error('Failed to open the device plugin and pod resources sockets', { error: messageOf(error) }))
      dynamic.drivers.start()
      dynamic.claims.start((uid) => !started.synced || pods.active().some(({ metadata }) => metadata.uid === uid))
      void registry.start()
    },
    async stop() {
      pressure.stop()
      shutdown.stop()
      sampler.stop()
      images?.stop()
      stopKernelLog()
      registry.stop()
      csi.stop()
      dynamic.claims.stop()
      dynamic.drivers.stop()
      await plugins.stop()
      await volumes.stop()
    },
  }
}

function watchSystemOom({ clock, logger }: HostedDeps, victim: (victim: OomVictim) => void): () => void {
  try {
    return followKernelLog(clock, victim)
  } catch (error) {
    logger.info('Cannot read the kernel log, so SystemOOM events are disabled', { error: messageOf(error) })
    return () => undefined
  }
}

function activePods(kubelet: Kubelet | undefined): Pod[] {
  const records = kubelet ? [...kubelet.workers.records()] : []
  const running = records.filter(
    ({ podFailure, gone, status, apiPod }) => !podFailure && !gone && !isTerminalPhase((status ?? apiPod?.status)?.phase),
  )
  return running.map(({ pod }) => pod)
}

/** Returns the pods whose terminal phase has been reported. Their containers and logs can be removed. */
function endedPods(kubelet: Kubelet | undefined): string[] {
  const records = kubelet ? [...kubelet.workers.records()] : []
  return records.filter(({ sandboxEnded, apiPod }) => sandboxEnded && isTerminalPhase(apiPod?.status?.phase)).map(({ uid }) => uid)
}

async function haveOwnFileSystem(machine: LinuxMachine, rootDir: string, imagesDir: string | undefined): Promise<boolean> {
  if (imagesDir === undefined) return false
  const [node, images] = await Promise.all([machine.fileSystem(rootDir), machine.fileSystem(imagesDir)])
  return node !== undefined && images !== undefined && node.device !== images.device
}

function imageCollector(
  store: ImageStore,
  { deps: { clock, logger }, configuration }: NodeFeaturesOptions,
  kubelet: Kubelet,
): ImageCollector {
  return new ImageCollector({
    clock,
    logger,
    store,
    highPercent: configuration.imageGCHighThresholdPercent,
    lowPercent: configuration.imageGCLowThresholdPercent,
    minAgeMs: configuration.imageMinimumGCAge,
    maxAgeMs: configuration.imageMaximumGCAge,
    onWarning: (reason, message) => kubelet.nodeEvent('Warning', reason, message),
  })
}

/** Returns the manager of pod cgroups, which are together limited to the capacity minus the reservations. */
function podCgroups(
  tree: CgroupTree,
  { configuration, cgroupDriver: driver }: NodeFeaturesOptions,
  { capacity }: NodeResources,
  timed: GroupTimer,
): PodCgroups {
  const kept = (resource: string, value: (text: string | undefined) => number) =>
    value(configuration.kubeReserved[resource]) + value(configuration.systemReserved[resource])
  const enforces = configuration.enforceNodeAllocatable.includes('pods')
  return new PodCgroups({
    files: timedFiles(driver === 'systemd' ? new SystemdSlices(tree) : tree, timed),
    driver,
    root: configuration.cgroupRoot,
    enforcesQuota: configuration.cpuCFSQuota,
    cpuPeriodUs: configuration.cpuCFSQuotaPeriod * 1_000,
    processesMax: configuration.podPidsLimit,
    node: {
      cpuMilli: quantityMilliValue(capacity.cpu) - kept('cpu', quantityMilliValue),
      memoryBytes: enforces ? quantityValue(capacity.memory) - kept('memory', quantityValue) : -1,
    },
  })
}

/** Creates the top-level cgroups, and returns whether the kubelet manages pod cgroups. */
async function startCgroups(cgroups: PodCgroups, { configuration, cannotHonor }: NodeFeaturesOptions): Promise<boolean> {
  if (!configuration.cgroupsPerQOS) return false
  try {
    await cgroups.start()
    return true
  } catch (error) {
    cannotHonor('cgroupsPerQOS', `the kubelet cannot create the cgroups that enforce the limits of pods: ${messageOf(error)}`)
    return false
  }
}
