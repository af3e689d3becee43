import type { AnyContainer } from '../../api/pods/containers.js'
import { mkdir, readdir, readFile, rm, rmdir, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Pod, Service, Volume, VolumeMount } from '../../api/types/core-v1.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import { sameJson } from '../../api/same-json.js'
import type { Client } from '../../client/client.js'
import { makeEnvironmentVariables } from '../environment/environment.js'
import { expandSubPath } from '../pods/sub-path.js'
import { isMaster, masterServiceKey, servicesFor } from '../environment/service-variables.js'
import { isStaticPod } from '../pods/source.js'
import { RuntimeError } from '../runtime.js'
import { expandClaimed } from './claim-expansion.js'
import { type Claimed, claimedVolume } from './claims.js'
import { csiVolumesOnDisk } from './csi/csi.js'
import type { NodeFacts } from './downward-api/downward-api.js'
import { readEnvironmentFile } from './environment-file.js'
import { hostsFile } from './hosts-file.js'
import type { Mounter } from './mounter.js'
import type { ObjectWatch } from './objects/object-watch.js'
import type { Device, EnvironmentVariable, Mount, PodResources } from './pod-resources.js'
import { attachLimitExceeded, podDirectory } from './pod-resources.js'
import { noPlugin, unprocessed, usedVolumes, type VolumeUse } from './pod-volumes.js'
import { bindSubPath, placeOfSubPath, unbindSubPath } from './sub-path/sub-path.js'
import type { TokenManager } from './tokens/token-manager.js'
import {
  pluginFolder,
  pluginName,
  specName,
  type VolumeReady,
  type VolumeRequest,
  type VolumeSpec,
  type VolumeType,
} from './volume-type.js'

/** The volume manager of a Linux node. It keeps volumes under the kubelet's root directory in upstream's layout. */
export interface VolumeManagerOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  /** --root-dir */
  readonly rootDir: string
  readonly clusterDomain: string
  readonly types: readonly VolumeType[]
  readonly objects: ObjectWatch
  readonly tokens: TokenManager
  readonly node: NodeFacts
  readonly services: ServiceSource
  /** Absent if the kubelet has no permission to mount. */
  readonly mounter?: Mounter
  /** True if containers share the host's file system, so a subPath needs no bind mount. */
  readonly ownFiles?: boolean
  /** Returns whether the pod's runtime handler supports recursive read-only mounts (KEP-3857). */
  readonly recursiveReadOnly?: (pod: Pod) => Promise<boolean>
  /** Records a Warning event for a volume error that is not thrown. */
  readonly onWarning?: (pod: Pod, reason: string, message: string) => void
  /** Called when `volumesInUse` changes. */
  readonly onInUse?: () => void
  readonly onStop?: () => void
  /** Records metrics for a volume operation. */
  readonly changed?: <T>(plugin: string, operation: string, change: Promise<T>) => Promise<T>
}

/** A volume that a pod's containers use. */
export interface PodVolume {
  readonly pod: Pod
  readonly volume: Volume
  /** Undefined until the volume is mounted. */
  readonly ready: { readonly plugin: string; readonly path: string; readonly block: boolean } | undefined
}

export interface ServiceSource {
  readonly synced: boolean
  /** Returns whether the Services are known after a short wait. It ends the backoff of their watch. */
  trySync(): Promise<boolean>
  get(key: string): Service | undefined
  list(namespace: string): readonly Service[]
}

interface ReadyVolume {
  readonly spec: VolumeSpec
  readonly type: VolumeType
  readonly ready: VolumeReady
}

interface PodState {
  pod: Pod
  volumes: ReadonlyMap<string, ReadyVolume>
  /** The attachable volumes. Each is listed before it is mounted and until it is unmounted. */
  readonly inUse: Set<string>
  /** The ReadWriteOncePod PVs that no other pod may use until this one is torn down. */
  readonly exclusive: Set<string>
  /** The size in bytes that each expandable PV has on this node. */
  readonly sizes: Map<string, number>
  mounted: boolean
  /** The pod's last queued operation, which the next one waits for. */
  work: Promise<unknown>
  refreshing: boolean
}

/** Volumes are also refreshed at upstream's sync period, because tokens expire without any event. */
const refreshMs = 60_000

export class VolumeManager implements PodResources {
  readonly #options: VolumeManagerOptions
  readonly #pods = new Map<string, PodState>()
  /** Attachable volumes of pods that an earlier process of this kubelet mounted. */
  readonly #found = new Map<string, readonly string[]>()
  /** Deleted pods whose removal failed, for example because their CSI driver is down. It is retried at each refresh. */
  readonly #orphans = new Set<string>()
  #cancelRefresh: Cancel
  #stopped = false

  constructor(options: VolumeManagerOptions) {
    this.#options = options
    this.#cancelRefresh = this.#scheduleRefresh()
  }

  setUp(pod: Pod): Promise<void> {
    this.#orphans.delete(pod.metadata.uid ?? '')
    const state = this.#stateOf(pod)
    return this.#queue(state, async () => {
      this.#options.objects.use(state.pod)
      state.volumes = await this.#setUpAll(state.pod, usedVolumes(state.pod))
      state.mounted = true
    })
  }

  async resize(pod: Pod): Promise<void> {
    const state = this.#pods.get(pod.metadata.uid ?? '')
    if (!state) return
    await this.#queue(state, async () => {
      if (!state.mounted) return
      for (const { spec, type } of state.volumes.values())
        await type.resize?.(this.#requestOf(pod, { ...spec, volume: volumeOf(pod, spec) }, type))
    })
  }

  mounted(uid: string): boolean {
    return this.#pods.get(uid)?.mounted ?? false
  }

  /** Whether the pod has volumes here, also while they are being removed. */
  holds(uid: string): boolean {
    return this.#pods.has(uid)
  }

  /** Finds the volumes mounted before a kubelet restart, so that the first status update reports them as in use. */
  async reconstruct(): Promise<void> {
    for (const [uid, names] of await csiVolumesOnDisk(this.#options.rootDir)) this.#found.set(uid, names)
  }

  *volumes(): Iterable<PodVolume> {
    for (const { pod, volumes } of this.#pods.values())
      for (const { volume } of usedVolumes(pod)) {
        const found = volumes.get(volume.name)
        const ready = found && { plugin: pluginName(found.type, found.spec), path: found.ready.path, block: found.spec.block }
        yield { pod, volume, ready }
      }
  }

  /** Returns the value of the Node's status.volumesInUse. */
  volumesInUse(): string[] {
    const known = [...this.#pods.values()].flatMap(({ inUse }) => [...inUse])
    return [...new Set([...known, ...[...this.#found.values()].flat()])].sort()
  }

  observed(pod: Pod): void {
    const state = this.#pods.get(pod.metadata.uid ?? '')
    if (!state || state.pod === pod) return
    const before = state.pod
    state.pod = pod
    // Ignore status changes, which are frequent and affect no volume.
    if (before.spec !== pod.spec && !sameJson(before.spec, pod.spec)) this.#options.objects.use(pod)
    else if (sameJson(before.metadata.labels, pod.metadata.labels) && sameJson(before.metadata.annotations, pod.metadata.annotations))
      return
    this.#refresh(state)
  }

  /** Refreshes the volumes of pods whose ConfigMap or Secret has changed. */
  objectsChanged(uids: ReadonlySet<string>): void {
    for (const uid of uids) {
      const state = this.#pods.get(uid)
      if (state) this.#refresh(state)
    }
  }

  async mounts(pod: Pod, container: AnyContainer, podIps?: readonly string[]): Promise<readonly Mount[]> {
    const state = await this.#readyState(pod, container)
    const mounts: Mount[] = []
    for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
      mounts.push(await this.#mountOf(state, container, mount, index, podIps ?? podIpsOf(pod)))
    }
    const hasHosts = mounts.some(({ containerPath }) => containerPath === '/etc/hosts')
    if (podIps && !hasHosts) mounts.push(await this.#hostsMount(pod, podIps))
    return mounts
  }

  async devices(pod: Pod, container: AnyContainer): Promise<readonly Device[]> {
    if (!container.volumeDevices?.length) return []
    const state = await this.#readyState(pod, container)
    return container.volumeDevices.map(({ name, devicePath }) => {
      const volume = state.volumes.get(name)
      if (!volume) throw configError(`cannot find volume "${name}" to pass into container "${container.name}"`)
      return { containerPath: devicePath, hostPath: volume.ready.path, permissions: volume.spec.readOnly ? 'r' : 'mrw' }
    })
  }

  async environment(
    pod: Pod,
    container: AnyContainer,
    podIps: readonly string[],
    hostIps: readonly string[],
  ): Promise<readonly EnvironmentVariable[]> {
    const { objects, node, services } = this.#options
    const { namespace = '' } = pod.metadata
    // Static pods cannot wait for Services, because one of them may be the API server.
    if (!services.synced && !isStaticPod(pod) && !(await services.trySync()))
      throw configError('services have not yet been read at least once, cannot construct envvars')
    this.#options.objects.use(pod)
    const links = pod.spec?.enableServiceLinks ?? true
    try {
      return await makeEnvironmentVariables(pod, container, {
        podIps,
        hostIps,
        allocatable: node.allocatable(),
        services: servicesFor(
          links ? services.list(namespace).filter((service) => !isMaster(service)) : [],
          services.get(masterServiceKey),
          links,
        ),
        configMap: (name) => objects.configMap(namespace, name),
        secret: (name) => objects.secret(namespace, name),
        file: (volume, path) => this.#environmentFile(pod, volume, path),
      })
    } catch (error) {
      throw error instanceof RuntimeError ? error : configError(messageOf(error), error)
    }
  }

  tearDown(uid: string): Promise<void> {
    const state = this.#pods.get(uid)
    if (state) state.mounted = false
    const run = async () => {
      await this.#tearDownVolumes(uid)
      this.#options.objects.release(uid)
      this.#options.tokens.forget(uid)
      this.#pods.delete(uid)
      if (this.#found.delete(uid) || state?.inUse.size) this.#options.onInUse?.()
    }
    return state ? this.#queue(state, run) : run()
  }

  async remove(uid: string): Promise<void> {
    try {
      await this.tearDown(uid)
      await this.#assertUnmounted(this.#podDirectory(uid))
    } catch (error) {
      this.#orphans.add(uid)
      throw error
    }
    await rm(this.#podDirectory(uid), { recursive: true, force: true })
  }

  async sweep(uids: ReadonlySet<string>): Promise<void> {
    for (const uid of await names(join(this.#options.rootDir, 'pods'))) {
      if (!uids.has(uid) && !this.#pods.has(uid)) await this.#removeOrphan(uid)
    }
  }

  async #removeOrphan(uid: string): Promise<void> {
    this.#orphans.delete(uid)
    await this.remove(uid).catch((error: unknown) =>
      this.#options.logger.warn(warning('Failed to clean up the directory of an orphaned pod', retried), { uid, error: messageOf(error) }),
    )
  }

  async stop(): Promise<void> {
    this.#stopped = true
    this.#cancelRefresh()
    this.#options.objects.stop()
    this.#options.onStop?.()
    await Promise.allSettled([...this.#pods.values()].map(({ work }) => work))
  }

  #stateOf(pod: Pod): PodState {
    const uid = pod.metadata.uid ?? ''
    let state = this.#pods.get(uid)
    if (state) state.pod = pod
    else {
      state = {
        pod,
        volumes: new Map(),
        inUse: new Set(),
        exclusive: new Set(),
        sizes: new Map(),
        mounted: false,
        work: Promise.resolve(),
        refreshing: false,
      }
      this.#pods.set(uid, state)
    }
    return state
  }

  #queue<T>(state: PodState, run: () => Promise<T>): Promise<T> {
    const next = state.work.then(run, run)
    state.work = next.catch(() => undefined)
    return next
  }

  /** Returns the pod's state after mounting the container's volumes. An ephemeral container may be the first to use one. */
  async #readyState(pod: Pod, container: AnyContainer): Promise<PodState> {
    const state = this.#pods.get(pod.metadata.uid ?? '')
    const named = [...(container.volumeMounts ?? []), ...(container.volumeDevices ?? [])]
    if (state?.mounted && named.every(({ name }) => state.volumes.has(name))) return state
    await this.setUp(pod)
    return this.#stateOf(pod)
  }

  async #setUpAll(pod: Pod, uses: readonly VolumeUse[]): Promise<Map<string, ReadyVolume>> {
    const results = await Promise.allSettled(uses.map((use) => this.#setUpVolume(pod, use)))
    const volumes = new Map<string, ReadyVolume>()
    const failures: unknown[] = []
    for (const result of results) {
      if (result.status === 'fulfilled') volumes.set(result.value.spec.name, result.value)
      else failures.push(result.reason)
    }
    const rejection = failures.find((failure) => failure instanceof RuntimeError && failure.reason === attachLimitExceeded)
    if (rejection) throw rejection
    // Throw the first FailedMount error, and record the others as events.
    const [first = failures[0], ...others] = failures.filter(
      (failure) => failure instanceof RuntimeError && failure.reason === 'FailedMount',
    )
    for (const other of others) this.#options.onWarning?.(pod, 'FailedMount', messageOf(other))
    if (first) throw first
    return volumes
  }

  async #setUpVolume(pod: Pod, use: VolumeUse): Promise<ReadyVolume> {
    const claimed = await claimedVolume(this.#options.client, pod, use.volume)
    const spec = specOf(use, claimed)
    const type = this.#options.types.find((candidate) => candidate.handles(spec))
    if (!type) throw noPlugin(spec.name)
    this.#reserve(pod, spec)
    const attachable = type.attachable?.(spec)
    const inUse = this.#pods.get(pod.metadata.uid ?? '')?.inUse
    if (attachable !== undefined && inUse && !inUse.has(attachable)) {
      inUse.add(attachable)
      this.#options.onInUse?.()
    }
    const setUp = this.#setUpOne(pod, spec, type)
    const operation = spec.block ? 'map_volume' : 'volume_mount'
    const ready = await (this.#options.changed?.(pluginName(type, spec), operation, setUp) ?? setUp)
    // A volume that was enlarged while no pod used it gets its new size before the containers start.
    await this.#expand(pod, spec, type, claimed)
    return { spec, type, ready }
  }

  /** The scheduler enforces ReadWriteOncePod too, but a pod with a nodeName bypasses it. */
  #reserve({ metadata: { uid = '' } }: Pod, spec: VolumeSpec): void {
    if (!spec.persistent?.spec?.accessModes?.includes('ReadWriteOncePod')) return
    const name = specName(spec)
    for (const [other, { exclusive }] of this.#pods) {
      if (other === uid || !exclusive.has(name)) continue
      const why = 'volume uses the ReadWriteOncePod access mode and is already in use by another pod'
      throw new RuntimeError('FailedMount', `MountVolume.SetUp failed for volume "${name}" : ${why}`)
    }
    this.#pods.get(uid)?.exclusive.add(name)
  }

  async #setUpOne(pod: Pod, spec: VolumeSpec, type: VolumeType): Promise<VolumeReady> {
    try {
      return await type.setUp(this.#requestOf(pod, spec, type))
    } catch (error) {
      if (error instanceof RuntimeError) throw error
      const message = `MountVolume.SetUp failed for volume "${specName(spec)}" : ${messageOf(error)}`
      throw new RuntimeError('FailedMount', message, { cause: error })
    }
  }

  #requestOf(pod: Pod, spec: VolumeSpec, type: VolumeType): VolumeRequest {
    const { fsGroup, fsGroupChangePolicy: policy = 'Always' } = pod.spec?.securityContext ?? {}
    return {
      pod,
      spec,
      directory: join(this.#podDirectory(pod.metadata.uid ?? ''), 'volumes', pluginFolder(type.plugin), specName(spec)),
      fsGroup: fsGroup === undefined ? undefined : { id: fsGroup, policy },
      isRemount: this.#pods.get(pod.metadata.uid ?? '')?.volumes.has(spec.name) ?? false,
    }
  }

  async #mountOf(state: PodState, container: AnyContainer, mount: VolumeMount, index: number, podIps: readonly string[]): Promise<Mount> {
    const volume = state.volumes.get(mount.name)
    if (!volume) throw configError(`cannot find volume "${mount.name}" to mount into container "${container.name}"`)
    const { ready } = volume
    const readOnly = mount.readOnly === true || ready.readOnly === true
    const path = mount.mountPath.startsWith('/') ? mount.mountPath : `/${mount.mountPath}`
    const subPath = mount.subPathExpr ? await this.#expanded(state.pod, container, mount.subPathExpr, podIps) : mount.subPath
    return {
      containerPath: path,
      hostPath: await this.#subPath(state.pod, container, { ...mount, subPath }, index, ready),
      readOnly,
      recursiveReadOnly: readOnly && (await this.#recursive(state.pod, mount)),
      propagation: mount.mountPropagation ?? 'None',
      selinuxRelabel: ready.selinuxRelabel ?? false,
    }
  }

  async #recursive(pod: Pod, { recursiveReadOnly: mode = 'Disabled', name }: VolumeMount): Promise<boolean> {
    if (mode === 'Disabled') return false
    const supported = (await this.#options.recursiveReadOnly?.(pod)) ?? false
    if (mode === 'Enabled' && !supported)
      throw configError(
        `failed to resolve recursive read-only mode: volume "${name}" requested recursive read-only mode, but it is not supported by the runtime`,
      )
    return supported
  }

  /** Returns the host path to mount, which is the volume or its subPath. */
  async #subPath(pod: Pod, container: AnyContainer, mount: VolumeMount, index: number, { path }: VolumeReady): Promise<string> {
    const { subPath = '' } = mount
    if (subPath === '') return path
    const { mounter, logger, ownFiles } = this.#options
    const target = join(this.#podDirectory(pod.metadata.uid ?? ''), 'volume-subpaths', mount.name, container.name, String(index))
    try {
      if (ownFiles) return await placeOfSubPath(path, subPath)
      if (!mounter) throw new Error('subPath requires a kubelet that has permission to mount (root or CAP_SYS_ADMIN)')
      return await bindSubPath({ volume: path, subPath, target, mounter })
    } catch (error) {
      logger.error('Failed to bind mount a subPath', { pod: pod.metadata.name, volume: mount.name, error: messageOf(error) })
      const what = `failed to prepare subPath for volumeMount "${mount.name}" of container "${container.name}"`
      throw configError(mounter ? what : `${what}: ${messageOf(error)}`, error)
    }
  }

  async #expanded(pod: Pod, container: AnyContainer, text: string, podIps: readonly string[]): Promise<string> {
    const { hostIps } = this.#options.node
    const variables = new Map((await this.environment(pod, container, podIps, hostIps())).map(({ name, value }) => [name, value]))
    return expandSubPath(text, (name) => variables.get(name))
  }

  async #environmentFile(pod: Pod, volume: string, path: string): Promise<string | undefined> {
    const ready = this.#pods.get(pod.metadata.uid ?? '')?.volumes.get(volume)?.ready
    if (!ready || path.startsWith('/') || path.split('/').includes('..')) return undefined
    return readEnvironmentFile(ready.path, path)
  }

  async #hostsMount(pod: Pod, podIps: readonly string[]): Promise<Mount> {
    const directory = this.#podDirectory(pod.metadata.uid ?? '')
    const file = join(directory, 'etc-hosts')
    await mkdir(directory, { recursive: true, mode: 0o750 })
    const shared = pod.spec?.hostNetwork ? await readFile('/etc/hosts', 'utf8').catch(() => '') : ''
    await writeFile(file, hostsFile(pod, podIps, this.#options.clusterDomain, shared), { mode: 0o644 })
    return {
      containerPath: '/etc/hosts',
      hostPath: file,
      readOnly: false,
      recursiveReadOnly: false,
      propagation: 'None',
      selinuxRelabel: true,
    }
  }

  #refresh(state: PodState): void {
    if (!state.mounted || state.refreshing) return
    state.refreshing = true
    void this.#queue(state, async () => {
      state.refreshing = false
      if (!state.mounted || this.#stopped) return
      for (const { spec, type } of state.volumes.values()) {
        await this.#expand(state.pod, spec, type)
        if (!type.follows && !type.requiresRemount?.(spec)) continue
        await this.#setUpOne(state.pod, { ...spec, volume: volumeOf(state.pod, spec) }, type).catch((error: unknown) => {
          const { onWarning, logger } = this.#options
          logger.warn(warning('Failed to update the files of a volume', retried), { pod: state.pod.metadata.name, error: messageOf(error) })
          onWarning?.(state.pod, 'FailedMount', messageOf(error))
        })
      }
    })
  }

  async #expand(pod: Pod, spec: VolumeSpec, type: VolumeType, known?: Claimed): Promise<void> {
    if (!type.expand || !spec.persistent || spec.readOnly) return
    const { client, onWarning } = this.#options
    try {
      const claimed = known ?? (await claimedVolume(client, pod, spec.volume))
      if (!claimed) return
      const sizes = this.#pods.get(pod.metadata.uid ?? '')?.sizes
      const expand = async (bytes: number): Promise<void> => type.expand?.(this.#requestOf(pod, spec, type), bytes)
      const size = await expandClaimed(this.#options, claimed, expand, sizes?.get(specName(spec)))
      sizes?.set(specName(spec), size)
    } catch (error) {
      const message = `NodeExpandVolume.NodeExpandVolume failed for volume "${specName(spec)}" : ${messageOf(error)}`
      onWarning?.(pod, 'VolumeResizeFailed', message)
    }
  }

  #scheduleRefresh(): Cancel {
    return this.#options.clock.timer(refreshMs, () => {
      for (const state of this.#pods.values()) this.#refresh(state)
      for (const uid of [...this.#orphans]) void this.#removeOrphan(uid)
      if (!this.#stopped) this.#cancelRefresh = this.#scheduleRefresh()
    })
  }

  #podDirectory(uid: string): string {
    return podDirectory(this.#options.rootDir, uid)
  }

  async #tearDownVolumes(uid: string): Promise<void> {
    const directory = this.#podDirectory(uid)
    const { mounter, types } = this.#options
    if (mounter) {
      const below = `${join(directory, 'volume-subpaths')}/`
      const bound = (await mounter.mounts()).filter(({ path }) => path.startsWith(below)).map(({ path }) => path)
      for (const path of bound.reverse()) await unbindSubPath(path, mounter)
    }
    for (const type of types) {
      for (const folder of ['volumes', 'volumeDevices']) {
        const place = join(directory, folder, pluginFolder(type.plugin))
        const operation = folder === 'volumes' ? 'volume_unmount' : 'unmap_volume'
        for (const name of await names(place)) {
          const tearDown = type.tearDown(join(place, name))
          await (this.#options.changed?.(type.plugin, operation, tearDown) ?? tearDown)
        }
      }
    }
    for (const folder of ['volumes', 'volumeDevices', 'volume-subpaths']) {
      await this.#assertUnmounted(join(directory, folder))
      await rm(join(directory, folder), { recursive: true, force: true })
    }
    await rm(join(directory, 'etc-hosts'), { force: true })
    await rmdir(directory).catch(() => undefined)
  }

  /** Throws if a mount remains, because a recursive removal would delete the data behind it. */
  async #assertUnmounted(directory: string): Promise<void> {
    const { mounter } = this.#options
    if (!mounter || !(await stat(directory).catch(() => undefined))) return
    const left = (await mounter.mounts()).filter(({ path }) => path === directory || path.startsWith(`${directory}/`))
    if (left.length > 0) throw new Error(`these paths are still mounted: ${left.map(({ path }) => path).join(', ')}`)
  }
}

function specOf({ volume, mounted, device }: VolumeUse, claimed: Claimed | undefined): VolumeSpec {
  const block = claimed?.persistent.spec?.volumeMode === 'Block'
  if (block && mounted) throw unprocessed([volume.name], `volume ${volume.name} has volumeMode Block, but is specified in volumeMounts`)
  if (!block && device)
    throw unprocessed([volume.name], `volume ${volume.name} has volumeMode Filesystem, but is specified in volumeDevices`)
  return {
    name: volume.name,
    volume,
    block,
    readOnly: claimed?.readOnly ?? false,
    ...(claimed ? { persistent: claimed.persistent } : {}),
  }
}

function volumeOf({ spec }: Pod, { name, volume }: VolumeSpec) {
  return spec?.volumes?.find((candidate) => candidate.name === name) ?? volume
}

function podIpsOf({ status }: Pod): string[] {
  return (status?.podIPs ?? []).map(({ ip }) => ip)
}

function configError(message: string, cause?: unknown): RuntimeError {
  return new RuntimeError('CreateContainerConfigError', message, cause === undefined ? undefined : { cause })
}

async function names(directory: string): Promise<string[]> {
  return readdir(directory).catch(() => [])
}
