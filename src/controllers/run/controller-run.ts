/** Runs one controller with its view, work queue and workers. */
import { type GroupVersionResource, keyOf, type KubeObject } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { ComponentDeps } from '../../base/component.js'
import { messageOf } from '../../base/errors.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { Client } from '../../client/client.js'
import { eventRecorder } from '../../client/event-recorder/recorder.js'
import type { Informer } from '../../client/informer.js'
import type { InformerFactory } from '../../client/informers/informers.js'
import { type QueueObserver, WorkQueue } from '../../client/work-queue/work-queue.js'
import { type Controller, TerminalError, type View, type Watch } from '../controller.js'
import { retried, warning } from '../../base/warning.js'

/** The controller yields to the event loop after this much synchronous work. */
const turnMsMax = 20

export interface ControllerRunOptions extends ComponentDeps {
  readonly client: Client
  readonly informers: InformerFactory
  /** The number of keys to reconcile concurrently. */
  readonly workers: number
  observe?(queue: { working(): Iterable<number> }): QueueObserver | undefined
  readonly signal: AbortSignal
}

export class ControllerRun {
  readonly #controller: Controller
  readonly #options: ControllerRunOptions
  readonly #queue: WorkQueue
  readonly #view: View
  /** Keyed by the identity of the resource object for speed, because listers are looked up on every event. */
  readonly #informers = new WeakMap<GroupVersionResource, Informer<KubeObject>>()
  /** The keys of deleted objects whose state must be dropped. That waits for a running reconcile, which could bring the state back. */
  readonly #deleted = new Map<string, Watch>()
  readonly #removers: (() => void)[] = []
  /** Resolves once the caches are filled and the workers run; rejects when stopped before or when `start` throws. */
  readonly started: Promise<void>
  readonly stopped: Promise<void>
  #finish: () => void = () => undefined
  #working = 0
  #open = false
  #pumping = false
  #busyMs = 0

  constructor(controller: Controller, options: ControllerRunOptions) {
    this.#controller = controller
    this.#options = options
    let observer: QueueObserver | undefined
    this.#queue = new WorkQueue({
      clock: options.clock,
      ...(controller.retries ? { retries: controller.retries } : {}),
      onReady: () => this.#wake(),
      observer: {
        added: (depth) => observer?.added(depth),
        taken: (waitedMs, depth) => observer?.taken(waitedMs, depth),
        done: (workedMs) => observer?.done(workedMs),
        retried: () => observer?.retried(),
      },
    })
    observer = options.observe?.(this.#queue)
    this.#view = this.#makeView()
    this.stopped = new Promise((resolve) => {
      this.#finish = resolve
    })
    this.started = this.#start()
    this.started.catch(() => undefined)
  }

  #makeView(): View {
    const { client, clock, random, logger, signal } = this.#options
    const component = this.#controller.eventSource ?? this.#controller.name
    return {
      client,
      clock,
      random,
      logger,
      signal,
      events: eventRecorder({ ...this.#options, component }),
      informer: <T extends KubeObject>(resource: GroupVersionResource) => this.#informer<T>(resource),
      lister: <T extends KubeObject>(resource: GroupVersionResource) => this.#informer<T>(resource).lister,
      enqueue: (key, afterMs = 0) => this.#queue.addAfter(key, afterMs),
    }
  }

  /** Returns the resource's informer, limited to the controller's watch selection if it has one. */
  #informer<T extends KubeObject>(of: GroupVersionResource): Informer<T> {
    let informer = this.#informers.get(of)
    if (!informer) {
      const watch = this.#controller.watches.find(({ resource }) => resource.group === of.group && resource.resource === of.resource)
      this.#informers.set(of, (informer = this.#options.informers.informer(of, watch?.selection)))
    }
    return informer as unknown as Informer<T>
  }

  async #start(): Promise<void> {
    const { signal, logger } = this.#options
    const onAbort = () => this.#stop()
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
    const waits = this.#controller.watches.map(
      ({ resource }) => new Promise<void>((resolve) => this.#informer(resource).whenSynced(resolve)),
    )
    await untilAborted(Promise.all(waits), signal)
    this.#controller.start?.(this.#view)
    for (const watch of this.#controller.watches) this.#listen(watch)
    this.#open = true
    this.#wake()
    logger.debug('Started the controller')
  }

  #listen(watch: Watch): void {
    const view = this.#view
    const add = (object: KubeObject, change: 'add' | 'update' | 'delete') => {
      for (const key of watch.toKeys(object, view, change)) {
        // A new object does not inherit the retry backoff of its name.
        if (change !== 'update' && isKeyOf(key, object)) this.#queue.forget(key)
        this.#queue.add(key)
      }
    }
    const remove = this.#informer(watch.resource).addHandler({
      onAdd: (object) => add(object, 'add'),
      onUpdate: (object, old) => {
        if (watch.changed && !watch.changed(object, old)) return
        add(old, 'update')
        add(object, 'update')
      },
      onDelete: (object) => {
        if (watch.forget) this.#deleted.set(keyOf(object), watch)
        add(object, 'delete')
      },
    })
    this.#removers.push(remove)
  }

  #stop(): void {
    for (const remove of this.#removers.splice(0)) remove()
    this.#queue.close()
    this.#open = false
    if (this.#working === 0) this.#finish()
  }

  /** Starts work in a microtask, so that a batch of events causes one reconcile. */
  #wake(): void {
    if (this.#pumping || !this.#open) return
    this.#pumping = true
    queueMicrotask(() => this.#pump())
  }

  #pump(): void {
    this.#pumping = false
    while (this.#open && this.#working < this.#options.workers) {
      if (this.#busyMs > turnMsMax) return this.#pause()
      const key = this.#queue.take()
      if (key === undefined) return
      this.#working++
      const from = this.#options.clock.monotonic()
      void this.#work(key)
      this.#busyMs += this.#options.clock.monotonic() - from
    }
  }

  /** Lets timers and I/O have their turn before the next key. */
  #pause(): void {
    this.#pumping = true
    this.#options.clock.timer(0, () => {
      this.#busyMs = 0
      this.#pump()
    })
  }

  async #work(key: string): Promise<void> {
    try {
      this.#deleted.get(key)?.forget?.(key, this.#view)
      this.#deleted.delete(key)
      const outcome = await this.#controller.reconcile(key, this.#view)
      this.#queue.forget(key)
      if (outcome?.requeueAfterMs !== undefined) this.#queue.addAfter(key, outcome.requeueAfterMs)
    } catch (error) {
      this.#failed(key, error)
    } finally {
      this.#queue.done(key)
      this.#working--
      if (this.#open) this.#wake()
      else if (this.#working === 0) this.#finish()
    }
  }

  #failed(key: string, error: unknown): void {
    const { logger, signal } = this.#options
    if (signal.aborted) return
    if (error instanceof TerminalError) {
      logger.error('Reconcile failed, will not retry', { key, error: error.message })
      this.#queue.forget(key)
      return
    }
    // A conflict only means that the cache was stale.
    if (hasReason(error, 'Conflict')) logger.debug('Reconcile had a conflict, will retry', { key })
    else
      logger.warn(warning('Reconcile failed, will retry', retried), {
        key,
        failures: this.#queue.failures(key) + 1,
        error: messageOf(error),
      })
    this.#queue.retry(key)
  }
}

/** Returns whether a key names the object. Some controllers put a prefix such as "pod/" or "attach:" before the object's own key. */
function isKeyOf(key: string, object: KubeObject): boolean {
  const own = keyOf(object)
  return key === own || key.replace(/^[^/:]+[/:]/, '') === own
}
