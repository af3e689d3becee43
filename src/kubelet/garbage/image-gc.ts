import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'

/**
 * Garbage-collects unused images. Above the high threshold, it removes the least recently used images until usage reaches the low
 * threshold. It also removes images that were unused for imageMaximumGCAge (KEP-4210). Images younger than the minimum age are kept.
 */
export interface ImageStore {
  images(): Promise<readonly StoredImage[]>
  /** Returns the IDs of the images of all containers, including exited ones. */
  inUse(): Promise<ReadonlySet<string>>
  remove(id: string): Promise<void>
  fileSystem(): Promise<{ readonly capacityBytes: number; readonly availableBytes: number } | undefined>
}

export interface StoredImage {
  readonly id: string
  readonly sizeBytes: number
  /** A pinned image, such as the sandbox image, is never removed. */
  readonly pinned: boolean
  /** True if the image came from an archive, so that no registry may have it. */
  readonly isLoaded?: boolean
}

export interface ImageCollectorOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly store: ImageStore
  /** 100 disables the threshold, and also keeps loaded images under disk pressure. */
  readonly highPercent: number
  readonly lowPercent: number
  readonly minAgeMs: number
  /** 0 disables the maximum age. */
  readonly maxAgeMs: number
  readonly onWarning?: (reason: string, message: string) => void
}

interface ImageRecord {
  readonly firstMs: number
  lastUsedMs: number
  sizeBytes: number
  pinned: boolean
  isLoaded: boolean
}

/** Upstream's imageGCPeriod. */
const periodMs = 300_000

export class ImageCollector {
  readonly #options: ImageCollectorOptions
  readonly #seen = new Map<string, ImageRecord>()
  readonly #startedMs: number
  #cancel: Cancel = () => undefined
  #stopped = false

  constructor(options: ImageCollectorOptions) {
    this.#options = options
    this.#startedMs = options.clock.now()
  }

  start(): void {
    // Images that predate the kubelet count as infinitely old.
    this.#detect(0).catch((error: unknown) => this.#reportFailure(messageOf(error)))
    this.#plan()
  }

  #plan(): void {
    this.#cancel = this.#options.clock.timer(periodMs, () => {
      void this.collect()
        .catch((error: unknown) => this.#reportFailure(messageOf(error)))
        .finally(() => {
          if (!this.#stopped) this.#plan()
        })
    })
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }

  async collect(): Promise<void> {
    const { clock, store, highPercent, lowPercent, maxAgeMs } = this.#options
    const nowMs = clock.now()
    const used = await this.#detect(nowMs)
    // Usage from before a restart is unknown, so ages count from the kubelet's start.
    if (maxAgeMs > 0 && nowMs - this.#startedMs > maxAgeMs)
      for (const [id, seen] of this.#imagesInEvictionOrder(used, nowMs)) if (nowMs - seen.lastUsedMs > maxAgeMs) await this.#remove(id)
    if (highPercent === 100) return
    const disk = await store.fileSystem()
    if (!disk || disk.capacityBytes === 0) return
    const percent = 100 - Math.floor((disk.availableBytes * 100) / disk.capacityBytes)
    if (percent < highPercent) return
    const wanted = Math.floor((disk.capacityBytes * (100 - lowPercent)) / 100) - disk.availableBytes
    const freed = await this.#freeBytes(wanted, used, nowMs)
    if (freed < wanted)
      this.#reportFailure(
        `Failed to garbage collect required amount of images. Attempted to free ${wanted} bytes, but only found ${freed} bytes eligible to free.`,
      )
  }

  /** Removes every eligible image, to relieve disk pressure. */
  async removeUnused(): Promise<void> {
    const nowMs = this.#options.clock.now()
    const used = await this.#detect(nowMs)
    const keepsLoaded = this.#options.highPercent === 100
    for (const [id, { isLoaded }] of this.#imagesInEvictionOrder(used, nowMs)) if (!(isLoaded && keepsLoaded)) await this.#remove(id)
  }

  async #detect(nowMs: number): Promise<ReadonlySet<string>> {
    const { store } = this.#options
    const [images, used] = await Promise.all([store.images(), store.inUse()])
    const present = new Set(images.map(({ id }) => id))
    for (const id of this.#seen.keys()) if (!present.has(id)) this.#seen.delete(id)
    for (const { id, sizeBytes, pinned, isLoaded = false } of images) {
      const seen = this.#seen.get(id) ?? { firstMs: nowMs, lastUsedMs: 0, sizeBytes, pinned, isLoaded }
      this.#seen.set(id, seen)
      Object.assign(seen, { sizeBytes, pinned, isLoaded })
      if (used.has(id)) seen.lastUsedMs = nowMs
    }
    return used
  }

  /** Returns the images that may be removed, least recently used first. */
  #imagesInEvictionOrder(used: ReadonlySet<string>, nowMs: number): [string, ImageRecord][] {
    return [...this.#seen]
      .filter(([id, seen]) => !used.has(id) && !seen.pinned && nowMs - seen.firstMs >= this.#options.minAgeMs)
      .sort(([, a], [, b]) => a.lastUsedMs - b.lastUsedMs || a.firstMs - b.firstMs)
  }

  async #freeBytes(wanted: number, used: ReadonlySet<string>, nowMs: number): Promise<number> {
    let freed = 0
    for (const [id, { sizeBytes }] of this.#imagesInEvictionOrder(used, nowMs)) {
      if (freed >= wanted) break
      if (await this.#remove(id)) freed += sizeBytes
    }
    return freed
  }

  async #remove(id: string): Promise<boolean> {
    try {
      await this.#options.store.remove(id)
      this.#seen.delete(id)
      return true
    } catch (error) {
      this.#options.logger.warn(warning('Failed to remove an image', retried), { image: id, error: messageOf(error) })
      return false
    }
  }

  #reportFailure(message: string): void {
    this.#options.logger.warn(warning('Image garbage collection failed', retried), { error: message })
    this.#options.onWarning?.('FreeDiskSpaceFailed', message)
  }
}
