import type { Clock } from '../base/clock.js'
import type { Logger } from '../base/logger.js'
import type { Random } from '../base/random.js'
import type { GroupVersionResource, KubeObject } from '../api/object.js'
import type { Client } from '../client/client.js'
import type { EventRecorder } from '../client/event-recorder.js'
import type { Informer, Lister } from '../client/informer.js'
import type { Selection } from '../client/informers/informers.js'
import type { RetryDelays } from '../client/work-queue/work-queue.js'

/**
 * A controller moves one kind of object toward the state in its spec. It is level-triggered: `reconcile` receives a key, reads the current
 * state from listers, writes a few objects at most, and returns. `reconcile` never runs concurrently for the same key.
 */
export interface Controller {
  /** The name that kube-controller-manager's `--controllers` flag uses, such as "deployment-controller". */
  readonly name: string
  /** The `source.component` of the controller's events, such as "node-controller". Defaults to `name`. */
  readonly eventSource?: string
  /** The resources to watch. Each watch maps a changed object to the keys to reconcile. */
  readonly watches: readonly Watch[]
  /** The number of keys that can be reconciled concurrently, as in the `--concurrent-*-syncs` flags. Defaults to 5. */
  readonly workers?: number
  /** Overrides the retry backoff. Use it to retry less often when each attempt can record an event. */
  readonly retries?: RetryDelays
  /**
   * Set it if the controller checks the cluster periodically, and waits for nothing that is more than two minutes away. The SDK's virtual
   * clock then pauses its timers while the cluster is idle.
   */
  readonly isRoutine?: true
  /**
   * Sets up indexes, timers and resyncs. It is called once, after the caches of `watches` have synced and before the first call to
   * `toKeys` or `reconcile`. Every existing object is then passed to `toKeys` as an 'add'.
   */
  start?(view: View): void
  /**
   * Reconciles one key. If it throws, the key is retried with exponential backoff (5 ms to 1000 s, unless `retries` is set). A
   * TerminalError is logged and not retried.
   */
  reconcile(key: string, view: View): Promise<Outcome | void>
}

export interface Watch {
  readonly resource: GroupVersionResource
  /**
   * Limits the watch to matching objects, in a separate cache. Use it when the controller needs only a few objects of a resource that has
   * many or large ones. `lister` then returns only the matching objects too.
   */
  readonly selection?: Selection
  /** Returns the keys to reconcile when an object is added, updated or deleted. An update calls it for both the old and the new object. */
  toKeys(object: KubeObject, view: View, change: 'add' | 'update' | 'delete'): readonly string[]
  /** Returns false to ignore an update that cannot affect the controller. By default, every update is passed to `toKeys`. */
  changed?(object: KubeObject, old: KubeObject): boolean
  /**
   * Drops the state that the controller keeps under the key of a deleted object, just before the next reconcile of that key. `toKeys`
   * must return the key. `reconcile` cannot do this itself, because it may only see a new object of the same name.
   */
  forget?(key: string, view: View): void
}

export interface Outcome {
  /** Reconciles the key again after this delay, even if an event causes another reconcile first. */
  readonly requeueAfterMs?: number
}

/** A controller's access to the cluster and to its own work queue. */
export interface View {
  readonly client: Client
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly events: EventRecorder
  /** Aborted when the controller must stop, because the manager lost leadership or is shutting down. */
  readonly signal: AbortSignal
  /**
   * Returns the shared cache of a resource. The caches of `watches` are synced before `start`. The cache of any other resource, such as
   * one that is discovered at run time, starts to sync on first use. Check `informer(...).synced` before relying on it.
   */
  lister<T extends KubeObject>(resource: GroupVersionResource): Lister<T>
  informer<T extends KubeObject>(resource: GroupVersionResource): Informer<T>
  /** Adds a key to this controller's queue, immediately or after a delay. */
  enqueue(key: string, afterMs?: number): void
}

/** An error that a retry cannot fix. */
export class TerminalError extends Error {
  override readonly name = 'TerminalError'
}
