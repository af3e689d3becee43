/**
 * Keeps a shared informer in sync with the server. It loads the initial state with a streaming list (KEP-3157), or a paged list as a
 * fallback, and then watches. A watch that ends resumes from its last version. The reflector relists after 410 Gone, and after an outage,
 * during which the store may have been restored.
 */
import type { KubeObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import { nextTurn } from '../../base/next-turn.js'
import { retried, warning } from '../../base/warning.js'
import { ConnectionError, type ResourceClient, type WatchEvent, type WatchOptions } from '../client.js'
import { listAll } from '../list-all.js'
import { ReflectorBackoff } from './backoff.js'
import type { SharedInformer } from './shared-informer.js'

export interface Selection {
  readonly namespace?: string
  readonly labelSelector?: string
  readonly fieldSelector?: string
}

export interface ReflectorOptions<T extends KubeObject> {
  readonly resource: Pick<ResourceClient<T>, 'of' | 'list' | 'watchBatches'>
  readonly selection: Selection
  readonly informer: SharedInformer<T>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly signal: AbortSignal
  /** Is set for a resource from discovery, for which 404 is expected until the owner next runs discovery and stops the reflector. */
  readonly isDiscovered?: boolean
  readonly listsInPages?: boolean
  readonly onError?: ((error: unknown) => void) | undefined
}

/** Each watch times out after five to ten minutes, which rebalances load across the API servers. */
const watchSecondsMin = 300
/** A plain list would fail with these codes too, so falling back to one would not help. */
const noFallbackCodes: ReadonlySet<number> = new Set([401, 403, 429])
/** Ends the trial watch if a server or proxy ignores its timeoutSeconds. */
const trialWatchMsMax = 3_000
const initialEventsEnd = 'k8s.io/initial-events-end'

export class Reflector<T extends KubeObject> {
  readonly #options: ReflectorOptions<T>
  readonly #backoff: ReflectorBackoff
  /** Whether a watch can resume from the cache's resource version. */
  #current = false
  #watchList: boolean
  /** Whether the current attempt has received data. */
  #worked = false
  /** True if a connection was lost and no data has arrived since. */
  #wasLost = false
  #attemptAtMs = 0
  #endBackoff: (() => void) | undefined

  constructor(options: ReflectorOptions<T>) {
    this.#options = options
    this.#watchList = !options.listsInPages
    this.#backoff = new ReflectorBackoff(options.random)
  }

  /** Ends when the signal is aborted; never throws. */
  async run(): Promise<void> {
    const { clock, signal, onError } = this.#options
    while (!signal.aborted) {
      this.#worked = false
      this.#attemptAtMs = clock.monotonic()
      try {
        await this.#listAndWatch()
        // Back off after an empty watch, so that a server that closes watches immediately causes no tight loop.
        if (this.#worked) continue
      } catch (error) {
        if (signal.aborted) return
        if (this.#failed(error) === 'at once') continue
        onError?.(error)
      }
      await this.#backOff()
    }
  }

  /** Ends the wait before the next attempt, if the reflector is waiting. */
  retryNow(): void {
    this.#endBackoff?.()
  }

  async #backOff(): Promise<void> {
    const { clock, signal } = this.#options
    if (signal.aborted) return
    const waiting = new AbortController()
    const end = (): void => waiting.abort()
    this.#endBackoff = end
    signal.addEventListener('abort', end)
    await clock.sleep(this.#backoff.next(clock.monotonic(), this.#worked), waiting.signal).catch(() => undefined)
    signal.removeEventListener('abort', end)
  }

  async #listAndWatch(): Promise<void> {
    if (this.#current) return this.#handleWatch(this.#watch({ resourceVersion: this.#options.informer.resourceVersion }))
    if (this.#options.listsInPages) await this.#assertWatchable()
    if (!this.#watchList) return this.#list()
    try {
      await this.#handleWatch(this.#watch({ sendInitialEvents: true, resourceVersionMatch: 'NotOlderThan' }), [])
    } catch (error) {
      if (this.#current || !(error instanceof StatusError) || noFallbackCodes.has(error.code)) throw error
      // These codes mean that the server lacks streaming lists. Other failures, such as an etcd older than 3.4.25, can be temporary.
      if ([400, 415, 422].includes(error.code)) this.#watchList = false
      return this.#list()
    }
  }

  /** Briefly watches a name that is not in use. Without permission to watch, the reflector would otherwise relist without end. */
  async #assertWatchable(): Promise<void> {
    const { resource, selection, clock } = this.#options
    const late = new AbortController()
    const cancel = clock.timer(trialWatchMsMax, () => late.abort())
    const signal = AbortSignal.any([this.#options.signal, late.signal])
    try {
      for await (const _ of resource.watchBatches({ ...selection, fieldSelector: 'metadata.name=-', timeoutSeconds: 1, signal })) return
    } catch (error) {
      if (!late.signal.aborted) throw error
    } finally {
      cancel()
    }
  }

  #watch(options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    const { resource, selection, random, signal } = this.#options
    const timeoutSeconds = Math.floor(watchSecondsMin * (1 + random.next()))
    return resource.watchBatches({ ...selection, ...options, allowWatchBookmarks: true, timeoutSeconds, signal })
  }

  /** If `state` is given, it collects the initial events up to the bookmark that ends them. */
  async #handleWatch(batches: AsyncIterable<readonly WatchEvent<T>[]>, state?: T[]): Promise<void> {
    const { informer, signal } = this.#options
    let gathering = state
    for await (const batch of batches) {
      if (signal.aborted) return
      this.#recordProgress()
      for (const event of batch) {
        if (!gathering) {
          informer.apply(event)
          continue
        }
        if (event.type !== 'BOOKMARK') {
          gathering.push(event.object)
          continue
        }
        if (event.object.metadata.annotations?.[initialEventsEnd] !== 'true') continue
        await this.#replace(gathering, event.object.metadata.resourceVersion ?? '')
        this.#current = true
        gathering = undefined
      }
    }
  }

  async #list(): Promise<void> {
    const { resource, selection, signal } = this.#options
    const { items, resourceVersion } = await listAll(resource, { ...selection, signal })
    this.#recordProgress()
    await this.#replace(items, resourceVersion)
    this.#current = true
  }

  async #replace(objects: readonly T[], resourceVersion: string): Promise<void> {
    const { informer, signal } = this.#options
    for (const _ of informer.replace(objects, resourceVersion, this.#attemptAtMs)) {
      await nextTurn()
      signal.throwIfAborted()
    }
  }

  #recordProgress(): void {
    this.#worked = true
    this.#wasLost = false
    this.#backoff.succeeded()
  }

  #failed(error: unknown): 'at once' | 'later' {
    const { resource, logger, isDiscovered } = this.#options
    const wasCurrent = this.#current
    const isStatusError = error instanceof StatusError
    // A restored store reuses versions, so a resumed watch could follow a different history. A restore needs an outage, so resuming is safe
    // after a single lost connection or a 429.
    const isLost = error instanceof ConnectionError
    this.#current &&= (isLost && !this.#wasLost) || (isStatusError && error.code === 429)
    this.#wasLost = isLost
    if (wasCurrent && isStatusError && error.code === 410) {
      logger.info('The resource version of the watch has expired; relisting', { resource: resource.of.resource })
      return 'at once'
    }
    if (isDiscovered && isStatusError && error.code === 404)
      logger.info('The watched resource is not served', { resource: resource.of.resource })
    else logger.warn(warning('Failed to watch', retried), { resource: resource.of.resource, error: messageOf(error) })
    return 'later'
  }
}
