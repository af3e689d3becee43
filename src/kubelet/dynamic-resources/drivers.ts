/**
 * Manages the node's DRA drivers, which prepare and unprepare ResourceClaims (KEP-4381). The ResourceSlices of an unavailable driver are
 * deleted, so that no pod is scheduled onto devices that cannot be prepared.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { messageMap, repeated, repeatedStrings, sparseMessage, string } from '../../base/proto-messages.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { GrpcCaller, Plugin, PluginHandler } from '../machine/plugin-watcher.js'
import { DeviceHealth, type HealthCaller } from './device-health.js'

export interface ClaimReference {
  readonly namespace: string
  readonly uid: string
  readonly name: string
}

export interface PreparedDevice {
  /** An empty list matches every request of the claim. */
  readonly requestNames?: readonly string[]
  readonly poolName?: string
  readonly deviceName?: string
  readonly cdiDeviceIds?: readonly string[]
  readonly shareId?: string
}

/** The results by claim UID. */
export type Prepared = Readonly<Record<string, { readonly devices?: readonly PreparedDevice[]; readonly error?: string }>>

/** The messages of k8s.io/kubelet/pkg/apis/dra, which are the same in v1 and v1beta1. */
const claim = sparseMessage({ namespace: string(1), uid: string(2), name: string(3) })
const claimsRequest = sparseMessage({ claims: repeated(1, claim) })
const device = sparseMessage({
  requestNames: repeatedStrings(1),
  poolName: string(2),
  deviceName: string(3),
  cdiDeviceIds: repeatedStrings(4),
  shareId: string(5),
})
const preparedClaim = sparseMessage({ devices: repeated(1, device), error: string(2) })
const prepareResponse = sparseMessage({ claims: messageMap(1, preparedClaim) })
const unpreparedClaim = sparseMessage({ error: string(1) })
const unprepareResponse = sparseMessage({ claims: messageMap(1, unpreparedClaim) })

const services = ['v1.DRAPlugin', 'v1beta1.DRAPlugin']
const callMs = 45_000
/** How long a driver may be unavailable before its ResourceSlices are deleted. */
const wipingDelayMs = 30_000
const retryMs = { first: 1_000, last: 300_000 }

export interface DriverCaller extends GrpcCaller, HealthCaller {
  /** Resolves when connected, or rejects if the attempt fails. `lost` resolves on disconnection. */
  connection(): Promise<{ readonly lost: Promise<void> }>
}

export interface DraDriversOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly nodeName: string
  readonly connect: (socketPath: string) => DriverCaller
  /** Called when device health may have changed. */
  onHealth(): void
}

export class DraDriver {
  readonly name: string
  /** The last known state of the connection. */
  connected = false
  readonly #caller: GrpcCaller
  readonly #service: string

  constructor(name: string, caller: GrpcCaller, service: string) {
    this.name = name
    this.#caller = caller
    this.#service = service
  }

  async prepare(claims: readonly ClaimReference[]): Promise<Prepared> {
    return prepareResponse.decode(await this.#call('NodePrepareResources', claims)).claims ?? {}
  }

  async unprepare(claims: readonly ClaimReference[]): Promise<Prepared> {
    return unprepareResponse.decode(await this.#call('NodeUnprepareResources', claims)).claims ?? {}
  }

  close(): void {
    this.#caller.close()
  }

  #call(method: string, claims: readonly ClaimReference[]): Promise<Uint8Array> {
    return this.#caller.call(`/k8s.io.kubelet.pkg.apis.dra.${this.#service}/${method}`, claimsRequest.encode({ claims }), callMs)
  }
}

export class DraDrivers implements PluginHandler {
  readonly #options: DraDriversOptions
  /** The drivers in order of registration. */
  readonly #drivers = new Map<DraDriver, AbortController>()
  readonly health: DeviceHealth
  /** The pending ResourceSlice deletions by driver. The key '' is the deletion for all drivers at startup. */
  readonly #wipes = new Map<string, Cancel>()

  constructor(options: DraDriversOptions) {
    this.#options = options
    this.health = new DeviceHealth(options.clock, () => options.onHealth())
  }

  start(): void {
    this.#wipe('', 0, retryMs.first)
  }

  stop(): void {
    for (const cancel of this.#wipes.values()) cancel()
    for (const [driver, following] of this.#drivers) {
      following.abort()
      driver.close()
    }
  }

  /** Throws upstream's error if the driver is not registered. */
  get(name: string): DraDriver {
    const ofName = this.#ofName(name)
    const driver = ofName.findLast(({ connected }) => connected) ?? ofName.at(-1)
    if (!driver) throw new Error(`DRA driver ${name} is not registered`)
    return driver
  }

  async take({ name, endpoint, versions }: Plugin): Promise<() => Promise<void>> {
    const service = versions.find((version) => services.includes(version))
    if (service === undefined) {
      const list = (names: readonly string[]) => `[${names.map((each) => JSON.stringify(each)).join(' ')}]`
      const why =
        versions.length === 0
          ? 'empty list of supported gRPC services (aka supported versions)'
          : `none of services supported by the plugin (${list(versions)}) are supported by the kubelet (${list(services)})`
      throw new Error(`invalid supported gRPC versions of DRA driver plugin ${name} at endpoint ${endpoint}: ${why}`)
    }
    const caller = this.#options.connect(endpoint)
    const driver = new DraDriver(name, caller, service)
    const following = new AbortController()
    void this.health.follow(name, caller, following.signal)
    this.#drivers.set(driver, following)
    void this.#stayConnected(driver, caller, following.signal)
    return async () => {
      this.#drivers.delete(driver)
      following.abort()
      driver.close()
      this.#settle(name)
    }
  }

  #ofName(name: string): readonly DraDriver[] {
    return [...this.#drivers.keys()].filter((driver) => driver.name === name)
  }

  /** Monitors the connection, because a crashed driver leaves its registration socket behind. */
  async #stayConnected(driver: DraDriver, caller: DriverCaller, signal: AbortSignal): Promise<void> {
    const become = (connected: boolean) => {
      driver.connected = connected
      if (!signal.aborted) this.#settle(driver.name)
    }
    while (!signal.aborted) {
      try {
        const { lost } = await caller.connection()
        become(true)
        await lost
      } catch {
        // The driver is down. The loop retries.
      }
      become(false)
      await this.#options.clock.sleep(retryMs.first, signal).catch(() => undefined)
    }
  }

  /** Schedules the deletion of a disconnected driver's ResourceSlices, or cancels it after a reconnect. */
  #settle(name: string): void {
    if (this.#ofName(name).some(({ connected }) => connected)) {
      this.#wipes.get(name)?.()
      this.#wipes.delete(name)
    } else if (!this.#wipes.has(name)) this.#wipe(name, wipingDelayMs, retryMs.first)
  }

  #wipe(driver: string, afterMs: number, againMs: number): void {
    const { client, clock, logger, nodeName } = this.#options
    const fieldSelector = `spec.nodeName=${nodeName}${driver === '' ? '' : `,spec.driver=${driver}`}`
    const wipe = () => {
      client
        .resource(resources.resourceSlices)
        .deleteCollection({ fieldSelector })
        .catch((error: unknown) => {
          logger.debug('Failed to delete the ResourceSlices of an unavailable driver', { driver, error: messageOf(error) })
          if (this.#wipes.has(driver)) this.#wipe(driver, againMs, Math.min(againMs * 2, retryMs.last))
        })
    }
    this.#wipes.set(driver, clock.timer(afterMs, wipe))
  }
}
