import type { Pod } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import type { NodeState } from '../nodes/node-object.js'
import type { PodFailure } from '../pods/status.js'
import {
  shutdownGroups,
  type ShutdownPeriods,
  shutdownRejection,
  shutdownSeconds,
  shutdownFailure,
  shuttingDown,
} from './graceful-shutdown.js'

/** Delays a host shutdown and terminates its pods group by group, lowest priority first (KEP-2000). */
export interface ShutdownNotice {
  open(seconds: number, onShutdown: (isEnding: boolean) => void): Promise<void>
  hold(): void
  release(): void
  close(): void
}

export interface ShutdownHost {
  pods(): readonly Pod[]
  evict(uid: string, podFailure: PodFailure): void
  isActive(uid: string): boolean
  /** Called when the Ready condition changes. */
  changed(): void
  event(message: string): void
}

const pollMs = 100

export class ShutdownManager {
  readonly #options: { readonly clock: Clock; readonly logger: Logger; readonly notice: ShutdownNotice; readonly periods: ShutdownPeriods }
  #isEnding = false

  constructor(options: {
    readonly clock: Clock
    readonly logger: Logger
    readonly notice: ShutdownNotice
    readonly periods: ShutdownPeriods
  }) {
    this.#options = options
  }

  /** Does nothing if no shutdown grace period is configured. */
  start(host: ShutdownHost): void {
    const { notice, periods, logger } = this.#options
    const seconds = shutdownSeconds(periods)
    if (seconds === 0) return
    notice
      .open(seconds, (isEnding) => {
        if (isEnding === this.#isEnding) return
        this.#isEnding = isEnding
        host.changed()
        if (isEnding) void this.#end(host)
        else notice.hold()
      })
      .catch((error: unknown) =>
        logger.error('Failed to set up graceful node shutdown, pods will not terminate gracefully', { error: messageOf(error) }),
      )
  }

  /** Returns the Ready condition during a shutdown, and undefined otherwise. */
  state(): NodeState | undefined {
    return this.#isEnding ? shuttingDown : undefined
  }

  rejection(): PodFailure | undefined {
    return this.#isEnding ? shutdownRejection : undefined
  }

  stop(): void {
    this.#options.notice.close()
  }

  async #end(host: ShutdownHost): Promise<void> {
    const { clock, logger, notice, periods } = this.#options
    logger.warn(warning('The host is shutting down, terminating its pods', { sameAs: 'Kubernetes' }))
    host.event('Shutdown manager detected shutdown event')
    for (const { pods, graceSeconds } of shutdownGroups(host.pods(), periods)) {
      if (!this.#isEnding) return
      const uids = pods.map(({ metadata }) => metadata.uid ?? '')
      for (const pod of pods) host.evict(pod.metadata.uid ?? '', shutdownFailure(pod, graceSeconds))
      const untilMs = clock.monotonic() + graceSeconds * 1_000
      while (this.#isEnding && clock.monotonic() < untilMs && uids.some((uid) => host.isActive(uid))) await clock.sleep(pollMs)
    }
    // Allow time for the final status updates.
    await clock.sleep(pollMs * 5)
    if (this.#isEnding) notice.release()
  }
}
