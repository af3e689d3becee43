/** Tracks the CSI drivers that have registered with a node, and keeps their entries in its CSINode up to date. */
import type { CSIDriver, CSIDriverSpec } from '../../../api/types/storage-v1.js'
import type { Cancel } from '../../../base/clock.js'
import type { ComponentDeps } from '../../../base/component.js'
import { messageOf } from '../../../base/errors.js'
import type { Client } from '../../../client/client.js'
import type { Informer } from '../../../client/informer.js'
import { type InformerFactory, informerFactory } from '../../../client/informers/informers.js'
import { resources } from '../../../client/resources.js'
import type { GrpcCaller, Plugin, PluginHandler } from '../../machine/plugin-watcher.js'
import type { CsiNode } from './csi-node.js'
import { CsiDriver } from './driver.js'

export interface CsiDriversOptions extends ComponentDeps {
  readonly client: Client
  readonly csiNode: CsiNode
  readonly connect: (socketPath: string) => GrpcCaller
}

const supported = /^1\./

export class CsiDrivers implements PluginHandler {
  readonly #options: CsiDriversOptions
  readonly #drivers = new Set<CsiDriver>()
  readonly #informers: InformerFactory
  readonly #objects: Informer<CSIDriver>
  /** The timers of `nodeAllocatableUpdatePeriodSeconds`, by driver name. */
  readonly #updates = new Map<string, Cancel>()

  constructor(options: CsiDriversOptions) {
    this.#options = options
    this.#informers = informerFactory(options)
    this.#objects = this.#informers.informer<CSIDriver>(resources.csiDrivers)
    const schedule = ({ metadata }: CSIDriver): void => this.#scheduleUpdate(metadata.name ?? '')
    this.#objects.addHandler({
      onAdd: schedule,
      onUpdate: (object, old) => {
        if (object.spec?.nodeAllocatableUpdatePeriodSeconds !== old.spec?.nodeAllocatableUpdatePeriodSeconds) schedule(object)
      },
      onDelete: schedule,
    })
  }

  driver(name: string): CsiDriver | undefined {
    return [...this.#drivers].find((driver) => driver.name === name)
  }

  /** Returns the cached spec of a registered driver's CSIDriver object. */
  spec(name: string): CSIDriverSpec | undefined {
    return this.#objects.lister.get(name)?.spec
  }

  /** Queries a driver for its current volume limit, and reports it (KEP-4876). Failures are logged. */
  async update(name: string): Promise<void> {
    const driver = this.driver(name)
    try {
      const info = await driver?.info()
      if (driver && this.#drivers.has(driver)) await this.#options.csiNode.setDriver(name, info)
    } catch (error) {
      this.#options.logger.error('Failed to update a CSI driver in the CSINode object', { driver: name, error: messageOf(error) })
    }
  }

  stop(): void {
    this.#informers.stop()
    for (const cancel of this.#updates.values()) cancel()
    for (const driver of this.#drivers) driver.close()
  }

  async take({ name, endpoint, versions }: Plugin): Promise<() => Promise<void>> {
    if (!versions.some((version) => supported.test(version)))
      throw new Error(`failed to get highest supported version: none of the CSI versions reported by this driver are supported`)
    // A node without drivers needs no watch.
    this.#informers.start()
    const driver = new CsiDriver(name, endpoint, this.#options.connect(endpoint))
    try {
      await this.#options.csiNode.setDriver(name, await driver.info())
    } catch (error) {
      driver.close()
      throw error
    }
    this.#drivers.add(driver)
    this.#scheduleUpdate(name)
    return () => this.#letGo(driver)
  }

  #scheduleUpdate(name: string): void {
    this.#updates.get(name)?.()
    this.#updates.delete(name)
    const seconds = this.driver(name) && this.spec(name)?.nodeAllocatableUpdatePeriodSeconds
    if (!seconds) return
    const due = (): void => {
      this.#scheduleUpdate(name)
      void this.update(name)
    }
    this.#updates.set(name, this.#options.clock.timer(seconds * 1000, due))
  }

  async #letGo(driver: CsiDriver): Promise<void> {
    const { csiNode, logger } = this.#options
    this.#drivers.delete(driver)
    driver.close()
    // During an upgrade, another instance of the driver may already have registered.
    if (this.driver(driver.name)) return
    this.#scheduleUpdate(driver.name)
    await csiNode
      .setDriver(driver.name, undefined)
      .catch((error: unknown) =>
        logger.error('Failed to remove a CSI driver from the CSINode object', { driver: driver.name, error: messageOf(error) }),
      )
  }
}
