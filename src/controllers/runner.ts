/**
 * Runs controllers on shared informers, each with its own work queue. A key is never reconciled concurrently, and failures are retried with
 * backoff. A controller whose cache does not sync does not block the others.
 */
import type { Client } from '../client/client.js'
import { compactObjects } from '../client/informers/compact.js'
import { informerFactory, type InformerFactory } from '../client/informers/informers.js'
import type { QueueObserver } from '../client/work-queue/work-queue.js'
import type { Clock } from '../base/clock.js'
import type { ComponentDeps } from '../base/component.js'
import type { Controller } from './controller.js'
import { ControllerRun } from './run/controller-run.js'

export interface RunControllersOptions extends ComponentDeps {
  readonly client: Client
  /** Returns a controller's own client, for --use-service-account-credentials. Defaults to `client`. */
  clientOf?(controller: Controller): Client
  /** Returns a controller's clock. Defaults to `clock`. */
  clockOf?(controller: Controller): Clock
  /** An informer factory to share with other components. By default, the runner creates and stops its own. */
  readonly informers?: InformerFactory
  /** Called when the runner's own informers find that the store has gone back in time. */
  readonly onRestore?: () => void
  readonly controllers: readonly Controller[]
  /** Overrides the number of workers, by controller name. */
  readonly workers?: Readonly<Record<string, number>>
  /** Returns the observer that records metrics for a controller's queue. */
  observerOf?(controller: Controller, queue: ObservedQueue): QueueObserver
  /** Aborting it stops every worker; `stopped` then resolves. */
  readonly signal: AbortSignal
}

export interface ObservedQueue {
  /** Returns the monotonic start time of each running reconcile. */
  working(): Iterable<number>
}

export interface RunningControllers {
  /** Resolves once every cache is filled and the workers run. Rejects when stopped before. */
  readonly synced: Promise<void>
  /** Resolves once the last reconcile has ended after `signal` was aborted. */
  readonly stopped: Promise<void>
}

const workersDefault = 5

export function runControllers(options: RunControllersOptions): RunningControllers {
  const { client, clock, random, logger, controllers, signal, onRestore } = options
  const informers = options.informers ?? informerFactory({ client, clock, random, logger, signal, onRestore, transform: compactObjects() })
  const endings = controllers.map(() => new AbortController())
  const end = () => {
    for (const ending of endings) ending.abort(signal.reason)
  }
  if (signal.aborted) end()
  else signal.addEventListener('abort', end, { once: true })
  const runs = controllers.map(
    (controller, i) =>
      new ControllerRun(controller, {
        clock: options.clockOf?.(controller) ?? clock,
        random,
        logger: logger.child({ controller: controller.name }),
        dropsEvents: options.dropsEvents,
        informers,
        // Use one signal per controller, because Node.js reports dozens of listeners on one signal as a leak.
        signal: (endings[i] as AbortController).signal,
        client: options.clientOf?.(controller) ?? client,
        workers: options.workers?.[controller.name] ?? controller.workers ?? workersDefault,
        ...(options.observerOf ? { observe: (queue) => options.observerOf?.(controller, queue) } : {}),
      }),
  )
  informers.start()
  const synced = Promise.all(runs.map((run) => run.started)).then(() => undefined)
  // Avoid an unhandled rejection if the caller ignores `synced`.
  synced.catch(() => undefined)
  return { synced, stopped: Promise.all(runs.map((run) => run.stopped)).then(() => undefined) }
}
