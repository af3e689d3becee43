import { resourcesByClaim } from '../../api/pods/extended-resources.js'
import type { AnyContainer } from '../../api/pods/containers.js'
import type { Pod, ResourceStatus } from '../../api/types/core-v1.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import { shareOf } from '../pods/node-usage.js'
import type { PodFailure } from '../pods/status.js'
import { RuntimeError } from '../runtime.js'
import { checkpointText, type DeviceEntry, readCheckpoint } from './checkpoint.js'
import type { Plugin, PluginHandler } from '../machine/plugin-watcher.js'
import { type Device, type DeviceGrant, type PluginOptions, readGrant, readRegistration } from './messages.js'
import type { DevicePlugin } from './plugin.js'
import type { ResourceDevices } from './pod-devices.js'

/**
 * Tracks and allocates the devices of device plugins (API v1beta1). A device belongs to one pod at a time. Allocations survive restarts of
 * the container and of the kubelet.
 */
export interface DeviceManagerOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Connects to a plugin by socket path, or by socket name in the device plugin directory. */
  connect(endpoint: string): DevicePlugin
  /** Returns the checkpoint, if it exists. */
  load(): string | undefined
  save(text: string): void
  /** Called when the node's capacity or allocatable resources change. */
  onChange(): void
}

interface Resource {
  plugin: DevicePlugin | undefined
  devices: readonly Device[]
  cancelRemoval: Cancel
}

export interface ExtendedResources {
  readonly capacity: Readonly<Record<string, string>>
  /** Counts only healthy devices. */
  readonly allocatable: Readonly<Record<string, string>>
}

export const apiVersion = 'v1beta1'
/** How long a resource stays in the capacity after its plugin disconnects (upstream's endpointStopGracePeriod). */
const stopGracePeriodMs = 300_000
/** Matches an extended resource name, whose domain must be outside kubernetes.io. */
const resourceName = /^(?!([a-z0-9.-]+\.)?kubernetes\.io\/)[a-z0-9]([a-z0-9.-]*[a-z0-9])?\/[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/

export class DeviceManager implements PluginHandler {
  readonly #options: DeviceManagerOptions
  readonly #resources = new Map<string, Resource>()
  /** The number of reserved devices, by pod UID and resource name. */
  readonly #reserved = new Map<string, ReadonlyMap<string, number>>()
  #entries: readonly DeviceEntry[] = []
  /** Serializes allocations, so that two cannot choose the same device. */
  #turn: Promise<unknown> = Promise.resolve()

  constructor(options: DeviceManagerOptions) {
    this.#options = options
    const text = options.load()
    if (text === undefined) return
    try {
      const { entries, registered } = readCheckpoint(text)
      this.#entries = entries
      // The devices count as unhealthy until their plugin registers again, so new pods cannot get them.
      for (const [name, ids] of registered) this.#resources.set(name, resourceOf(ids.map((id) => ({ id, healthy: false }))))
    } catch (error) {
      options.logger.error('Failed to read the device checkpoint, starting with an empty one', { error: messageOf(error) })
    }
  }

  /** Handles Registration.Register. Throws upstream's error for an invalid request. */
  register(request: Uint8Array): void {
    const { version, endpoint, resourceName: name, options } = readRegistration(request)
    if (version !== apiVersion)
      throw new Error(`requested API version "${version}" is not supported by kubelet. Supported version is ["${apiVersion}"]`)
    if (!resourceName.test(name)) throw new Error(`the ResourceName "${name}" is invalid`)
    if (endpoint === '' || endpoint.includes('/')) throw new Error(`the endpoint "${endpoint}" is not a valid socket file name`)
    this.#open(name, endpoint, options)
  }

  /** Registers a plugin that the plugin watcher found (KEP-595). It is deregistered when its device stream ends. */
  async take({ name, endpoint, versions }: Plugin): Promise<() => Promise<void>> {
    if (!versions.includes(apiVersion))
      throw new Error(`manager version, ${apiVersion}, is not among plugin supported versions [${versions.join(' ')}]`)
    if (!resourceName.test(name)) throw new Error(`invalid name of device plugin socket: the ResourceName "${name}" is invalid`)
    this.#open(name, endpoint, { preStartRequired: false, preferredAllocationAvailable: false })
    return () => Promise.resolve()
  }

  #open(name: string, endpoint: string, options: PluginOptions): void {
    const resource = this.#resources.get(name) ?? resourceOf([])
    this.#resources.set(name, resource)
    resource.cancelRemoval()
    resource.plugin?.close()
    const plugin = this.#options.connect(endpoint)
    resource.plugin = plugin
    this.#options.logger.info('Registered a device plugin', { resource: name, endpoint })
    void this.#follow(name, resource, plugin, options)
  }

  async #follow(name: string, resource: Resource, plugin: DevicePlugin, options: Parameters<DevicePlugin['open']>[0]): Promise<void> {
    const { logger, clock } = this.#options
    try {
      await plugin.open(options)
      for await (const devices of plugin.devices()) {
        if (resource.plugin !== plugin) return
        resource.devices = devices
        this.#changed()
      }
      logger.warn(warning('A device plugin disconnected', { sameAs: 'Kubernetes' }), { resource: name })
    } catch (error) {
      logger.error('Cannot reach a device plugin', { resource: name, error: messageOf(error) })
    }
    if (resource.plugin !== plugin) return
    plugin.close()
    resource.plugin = undefined
    resource.devices = resource.devices.map(({ id }) => ({ id, healthy: false }))
    resource.cancelRemoval = clock.timer(stopGracePeriodMs, () => {
      // Report zero devices. Node status is patched, so an omitted resource would keep its old value.
      resource.devices = []
      this.#changed()
    })
    this.#changed()
  }

  #changed(): void {
    this.#save()
    this.#options.onChange()
  }

  #save(): void {
    const registered = new Map([...this.#resources].map(([name, { devices }]) => [name, devices.map(({ id }) => id)]))
    this.#options.save(checkpointText({ entries: this.#entries, registered }))
  }

  /** Returns the extended resources for the node status. */
  extended(): ExtendedResources {
    const count = (of: (devices: readonly Device[]) => number) =>
      Object.fromEntries([...this.#resources].map(([name, { devices }]) => [name, String(of(devices))]))
    return { capacity: count(({ length }) => length), allocatable: count((devices) => devices.filter(({ healthy }) => healthy).length) }
  }

  /** Returns the devices allocated to a container. */
  devicesOf(uid: string, container: string): readonly ResourceDevices[] {
    return this.#entries.filter((entry) => entry.uid === uid && entry.container === container)
  }

  /** Returns the health of a container's devices (KEP-4680). */
  healthOf(uid: string, container: string): ResourceStatus[] {
    return this.devicesOf(uid, container).map(({ resource, ids }) => {
      const healthy = new Set(this.#resources.get(resource)?.devices.flatMap((device) => (device.healthy ? device.id : [])))
      return { name: resource, resources: ids.map((id) => ({ resourceID: id, health: healthy.has(id) ? 'Healthy' : 'Unhealthy' })) }
    })
  }

  /** Returns all healthy devices, including allocated ones. */
  allocatable(): readonly ResourceDevices[] {
    return [...this.#resources].map(([resource, { devices }]) => ({
      resource,
      ids: devices.filter(({ healthy }) => healthy).map(({ id }) => id),
    }))
  }

  /** Reserves the pod's devices, or returns the reason to reject the pod. A pod keeps its existing allocation. */
  admit(pod: Pod): PodFailure | undefined {
    const uid = pod.metadata.uid ?? ''
    const wanted = new Map(shareOf(pod).requests.filter(([name, amount]) => amount > 0 && this.#resources.has(name)))
    if (wanted.size === 0) return undefined
    const has = this.#entries.some((entry) => entry.uid === uid)
    for (const [name, count] of has ? [] : wanted) {
      const healthy = this.#resources.get(name)?.devices.filter((device) => device.healthy).length ?? 0
      let taken = 0
      for (const [other, reserved] of this.#reserved) if (other !== uid) taken += reserved.get(name) ?? 0
      const free = Math.max(0, healthy - taken)
      if (free < count)
        return {
          reason: 'UnexpectedAdmissionError',
          message: `Allocate failed due to requested number of devices unavailable for ${name}. Requested: ${count}, Available: ${free}, which is unexpected`,
        }
    }
    this.#reserved.set(uid, wanted)
    return undefined
  }

  /** Returns the container settings for its devices, which are allocated on its first start. Throws RuntimeError. */
  grantsOf(pod: Pod, container: AnyContainer): Promise<readonly DeviceGrant[]> {
    const claimed = resourcesByClaim(pod)
    const wanted = Object.entries(('resources' in container ? container.resources?.limits : undefined) ?? {})
      .filter(([name]) => this.#resources.has(name) && !claimed.has(name))
      .map(([name, amount]) => [name, Number(amount)] as const)
      .filter(([, count]) => count > 0)
    if (wanted.length === 0) return Promise.resolve([])
    const turn = this.#turn.then(async () => {
      const grants: DeviceGrant[] = []
      for (const [name, count] of wanted) grants.push(await this.#grant(pod, container, name, count))
      return grants
    })
    this.#turn = turn.catch(() => undefined)
    return turn.catch((error: unknown) => {
      throw new RuntimeError('CreateContainerConfigError', `Allocate failed due to ${messageOf(error)}`, { cause: error })
    })
  }

  async #grant(pod: Pod, container: AnyContainer, name: string, count: number): Promise<DeviceGrant> {
    const uid = pod.metadata.uid ?? ''
    const known = this.#entries.find((entry) => entry.uid === uid && entry.container === container.name && entry.resource === name)
    const plugin = this.#resources.get(name)?.plugin
    if (!plugin) throw new Error(`the device plugin for ${name} is not connected`)
    const ids = known?.ids ?? (await this.#choose(pod, name, count, plugin))
    const response = known?.response ?? (await plugin.allocate(ids))
    if (!known) {
      this.#entries = [...this.#entries, { uid, container: container.name, resource: name, ids, response }]
      this.#save()
    }
    await plugin.preStart(ids)
    return readGrant(response)
  }

  /** Reuses the devices of the pod's finished init containers first, then follows the plugin's preference. */
  async #choose(pod: Pod, name: string, count: number, plugin: DevicePlugin): Promise<readonly string[]> {
    const uid = pod.metadata.uid ?? ''
    const done = new Set(
      (pod.spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy !== 'Always').map((init) => init.name),
    )
    const entries = this.#entries.filter(({ resource }) => resource === name)
    const held = new Set(entries.filter((entry) => entry.uid !== uid || !done.has(entry.container)).flatMap(({ ids }) => ids))
    const own = new Set(entries.filter((entry) => entry.uid === uid).flatMap(({ ids }) => ids))
    const free = (this.#resources.get(name)?.devices ?? []).filter(({ id, healthy }) => healthy && !held.has(id)).map(({ id }) => id)
    if (free.length < count)
      throw new Error(`requested number of devices unavailable for ${name}. Requested: ${count}, Available: ${free.length}`)
    const reused = free.filter((id) => own.has(id)).slice(0, count)
    const preferred = reused.length < count ? await plugin.preferred(free, reused, count) : []
    const order = [...reused, ...preferred.filter((id) => free.includes(id)), ...free]
    return [...new Set(order)].slice(0, count)
  }

  /** Frees the devices of a terminated pod. */
  release(uid: string): void {
    this.#reserved.delete(uid)
    this.#drop((entry) => entry.uid === uid)
  }

  /** Frees the devices of pods that are not in `uids`, which were deleted while the kubelet was down. */
  sweep(uids: ReadonlySet<string>): void {
    this.#drop(({ uid }) => !uids.has(uid))
  }

  #drop(gone: (entry: DeviceEntry) => boolean): void {
    const left = this.#entries.filter((entry) => !gone(entry))
    if (left.length === this.#entries.length) return
    this.#entries = left
    this.#save()
  }

  stop(): void {
    for (const resource of this.#resources.values()) {
      resource.cancelRemoval()
      resource.plugin?.close()
      resource.plugin = undefined
    }
  }
}

function resourceOf(devices: readonly Device[]): Resource {
  return { plugin: undefined, devices, cancelRemoval: () => undefined }
}
