/**
 * Runs the controllers while this process is the leader, or immediately without leader election. They stop before the Lease is released. A
 * manager that loses leadership stops for good, and the caller must start a new one.
 */
import type { ComponentDeps } from '../../base/component.js'
import type { Client } from '../../client/client.js'
import { eventRecorder } from '../../client/event-recorder/recorder.js'
import { restartOnRestore } from '../../client/informers/restart-on-restore.js'
import { electLeader, type LeaderElection, type LeaderElectionOptions } from '../../client/leader-election/leader-election.js'
import type { Controller } from '../controller.js'
import { runControllers, type RunControllersOptions, type RunningControllers } from '../runner.js'
import { warning } from '../../base/warning.js'

export interface ControllerManagerOptions
  extends ComponentDeps,
    Pick<RunControllersOptions, 'client' | 'clientOf' | 'workers' | 'observerOf'> {
  /** Called when the controllers are to run, and again after the store has been restored. */
  makeControllers(): readonly Controller[]
  /** Leader election settings. Without them, the controllers run even if another manager is running. */
  readonly election?: Election
  /** How long a graceful shutdown waits for running reconciles. */
  readonly shutdownTimeoutMs: number
  /** Called when this process gains or loses leadership. */
  onLeading?(leads: boolean): void
}

export type Election = Pick<
  LeaderElectionOptions,
  'namespace' | 'name' | 'identity' | 'leaseDurationMs' | 'renewDeadlineMs' | 'retryPeriodMs'
> & {
  /** An optional separate client, so that Lease renewals do not queue behind controller requests. */
  readonly client?: Client
}

export interface ControllerManager {
  /** Returns false if this process acts as the leader although its Lease expired long ago. */
  isHealthy(): boolean
  readonly isLeader: boolean
  /** Resolves when the manager has stopped. Never rejects. */
  readonly ended: Promise<'lost' | 'stopped'>
  stop(how?: { crash?: boolean }): Promise<void>
}

export function startControllerManager(options: ControllerManagerOptions): ControllerManager {
  return new Manager(options)
}

class Manager implements ControllerManager {
  readonly #options: ControllerManagerOptions
  readonly #working = new AbortController()
  readonly #election: LeaderElection | undefined
  readonly ended: Promise<'lost' | 'stopped'>
  #running: RunningControllers | undefined

  constructor(options: ControllerManagerOptions) {
    this.#options = options
    const { election, client, clock, random, logger } = options
    if (!election) {
      this.#run()
      this.ended = new Promise((resolve) => this.#working.signal.addEventListener('abort', () => resolve('stopped'), { once: true }))
      return
    }
    const electing = election.client ?? client
    this.#election = electLeader({
      clock,
      random,
      logger,
      ...election,
      client: electing,
      events: eventRecorder({ client: electing, clock, random, logger, component: election.name, signal: this.#working.signal }),
      onLeading: () => {
        options.onLeading?.(true)
        this.#run()
      },
      onNewLeader: (identity) => logger.info('Observed a new leader', { leader: identity }),
    })
    this.ended = this.#election.ended.then((how) => {
      this.#working.abort(new Error(how === 'lost' ? 'leadership was lost' : 'the controllers were stopped'))
      options.onLeading?.(false)
      return how
    })
  }

  get isLeader(): boolean {
    return this.#election ? this.#election.isLeader : !this.#working.signal.aborted
  }

  isHealthy(): boolean {
    return this.#election?.isHealthy() ?? true
  }

  async stop({ crash = false }: { crash?: boolean } = {}): Promise<void> {
    this.#working.abort(new Error('the controllers were stopped'))
    if (crash) {
      await this.#election?.stop({ release: false })
      return
    }
    await this.#settled()
    await this.#election?.stop({ release: true })
  }

  #run(): void {
    const { logger } = this.#options
    this.#running = restartOnRestore({ signal: this.#working.signal, logger }, (signal, onRestore) => this.#start(signal, onRestore))
  }

  #start(signal: AbortSignal, onRestore: () => void): RunningControllers {
    const { client, clientOf, workers, observerOf, clock, random, logger } = this.#options
    const controllers = this.#options.makeControllers()
    logger.info('Starting controllers', { controllers: controllers.map(({ name }) => name).join(',') })
    return runControllers({
      client,
      clock,
      random,
      logger,
      controllers,
      signal,
      onRestore,
      ...(clientOf ? { clientOf } : {}),
      ...(workers ? { workers } : {}),
      ...(observerOf ? { observerOf } : {}),
    })
  }

  async #settled(): Promise<void> {
    const { clock, shutdownTimeoutMs, logger } = this.#options
    if (!this.#running) return
    const late = new AbortController()
    const limit = clock.sleep(shutdownTimeoutMs, late.signal).then(
      () =>
        logger.warn(
          warning('Timed out waiting for running reconciles to finish', {
            changesNoResult: 'the next leader reconciles every object again',
          }),
        ),
      () => undefined,
    )
    await Promise.race([this.#running.stopped, limit])
    late.abort(new Error('settled'))
  }
}
