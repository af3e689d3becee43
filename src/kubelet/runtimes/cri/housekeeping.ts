import type { Cancel, Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import type { CriClient } from './api/client.js'
import type { CriImage } from './api/types.js'
import { needsRotation, type Rotation, rotateLog } from './container-logs.js'
import type { PodCache } from './pod-cache.js'
import type { PullRecords } from './pull-records/pull-records.js'
import type { StatsCollector } from './stats.js'

/** Lists images, collects container statistics and rotates logs every ten seconds. */
export interface HousekeepingOptions {
  readonly client: CriClient
  readonly clock: Clock
  readonly logger: Logger
  readonly cache: PodCache
  readonly stats: StatsCollector
  readonly rotation: Rotation
  readonly pullRecords?: PullRecords | undefined
  /** Called when the set of images changes. */
  onImages(): void
}

const periodMs = 10_000

export class Housekeeping {
  readonly #options: HousekeepingOptions
  #cancel: Cancel = () => undefined
  #stopped = false
  images: readonly CriImage[] = []

  constructor(options: HousekeepingOptions) {
    this.#options = options
  }

  /** Starts the loop, and resolves after its first iteration. */
  async run(): Promise<void> {
    const { clock, logger, stats } = this.#options
    try {
      await this.#listImages()
      await stats.collect()
      await this.#rotateLogs()
    } catch (error) {
      logger.debug('Housekeeping failed, will retry', { error: messageOf(error) })
    }
    if (!this.#stopped) this.#cancel = clock.timer(clock.roughly(periodMs), () => void this.run())
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }

  async #listImages(): Promise<void> {
    const { client, clock, pullRecords, onImages } = this.#options
    const askedMs = clock.now()
    const had = new Set(this.images.map(({ id }) => id))
    this.images = await client.listImages()
    const has = new Set(this.images.map(({ id }) => id))
    pullRecords?.prune(has, askedMs)
    if (has.size !== had.size || [...has].some((id) => !had.has(id))) onImages()
  }

  async #rotateLogs(): Promise<void> {
    const { client, cache, rotation, clock } = this.#options
    for (const { containers } of cache.values())
      for (const { criId, logPath, view } of containers)
        if (view.state === 'running' && needsRotation(logPath, rotation))
          await rotateLog(logPath, rotation, clock.now(), () => client.reopenContainerLog(criId))
  }
}
