/**
 * Keeps a shared informer equal to the server: the state by a watch that starts with it (KEP-3157) or, where a server does not
 * offer that, by a list in pages; then every change by watch. A watch that ends is resumed where it stood. The reflector relists
 * if the server no longer has that history (410), and after an outage, during which the store may have been restored.
 */
import type { KubeObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import { nextTurn } from '../../base/next-turn.js'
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
  readonly onError?: ((error: unknown) => void) | undefined
}

/** A watch is asked to end after five to ten minutes, so that load spreads over the servers anew. */
const watchSecondsMin = 300
/** Refusals that a list would meet too: who asks, and that he asks too much. */
const saysNothingOfLists: ReadonlySet<number> = new Set([401, 403, 429])
const initialEventsEnd = 'k8s.io/initial-events-end'

export class Reflector<T extends KubeObject> {
  readonly #options: ReflectorOptions<T>
  readonly #backoff: ReflectorBackoff
  /** Whether the cache stands at a revision that a watch can go on from. */
  #current = false
  #watchList = true
  /** Whether the present try has brought anything. */
  #worked = false
  /** True if a connection was lost and no data has arrived since. */
  #wasLost = false
  #attemptAtMs = 0
  #endBackoff: (() => void) | undefined

  constructor(options: ReflectorOptions<T>) {
    this.#options = options
    this.#backoff = new ReflectorBackoff(options.random)
  }

  /** Ends when the signal is aborted; never throws. */
  async run(): Promise<void> {
    const { clock, signal, onError } = this.#options
    while (!signal.aborted) {
      this.#worked = false
      this.#attemptAtMs = clock.monotonic()
      try {
        await this.#once()
        // A server that ends watches at once must not be asked in a tight loop.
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

  async #once(): Promise<void> {
    if (this.#current) return this.#follow(this.#watch({ resourceVersion: this.#options.informer.resourceVersion }))
    if (!this.#watchList) return this.#list()
    try {
      await this.#follow(this.#watch({ sendInitialEvents: true, resourceVersionMatch: 'NotOlderThan' }), [])
    } catch (error) {
      if (this.#current || !(error instanceof StatusError) || saysNothingOfLists.has(error.code)) throw error
      // A server that does not know the parameter is not asked again; one that cannot (its etcd is before 3.4.25) may be able later.
      if ([400, 415, 422].includes(error.code)) this.#watchList = false
      return this.#list()
    }
  }

  #watch(options: WatchOptions): AsyncIterable<readonly WatchEvent<T>[]> {
    const { resource, selection, random, signal } = this.#options
    const timeoutSeconds = Math.floor(watchSecondsMin * (1 + random.next()))
    return resource.watchBatches({ ...selection, ...options, allowWatchBookmarks: true, timeoutSeconds, signal })
  }

  /** `state`: gathers the initial events until the bookmark that ends them. */
  async #follow(batches: AsyncIterable<readonly WatchEvent<T>[]>, state?: T[]): Promise<void> {
    const { informer, signal } = this.#options
    let gathering = state
    for await (const batch of batches) {
      if (signal.aborted) return
      this.#works()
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
    this.#works()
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

  #works(): void {
    this.#worked = true
    this.#wasLost = false
    this.#backoff.succeeded()
  }

  #failed(error: unknown): 'at once' | 'later' {
    const { resource, logger } = this.#options
    const wasCurrent = this.#current
    const isRefusal = error instanceof StatusError
    // A restored store reuses versions, so a server would resume the watch in a different history. That takes an outage, which one lost
    // connection or a busy server is not.
    const isLost = error instanceof ConnectionError
    this.#current &&= (isLost && !this.#wasLost) || (isRefusal && error.code === 429)
    this.#wasLost = isLost
    if (wasCurrent && isRefusal && error.code === 410) {
      logger.info('The resource version of the watch has expired; relisting', { resource: resource.of.resource })
      return 'at once'
    }
    logger.warn('A watch failed', { resource: resource.of.resource, error: messageOf(error) })
    return 'later'
  }
}
