import type { Cancel, Clock } from '../../../base/clock.js'
import { goDuration } from '../../../base/duration.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { RuntimeHealth } from '../../runtime.js'
import type { CriClient } from './api/client.js'
import type { RuntimeCondition, RuntimeStatus } from './api/types.js'

/**
 * Monitors the runtime and its network for the Ready condition, with upstream's messages. It polls every five seconds, and reports the
 * runtime down after 30 seconds without a response. A new problem is polled faster, because a new node's pods wait only for the network.
 */
const pollMs = 5_000
const unhealthyPollMs = 200
const unhealthyPollFactor = 0.1
/** A new node's network comes up within this time, so the polls do not slow down before. */
const fastPollingMs = 6_000
const silenceMs = 30_000
const relistSilenceMs = 180_000

export interface HealthOptions {
  readonly clock: Clock
  readonly client: Pick<CriClient, 'status'>
  /** Returns the time of the last successful relist. */
  relistedMs(): number
  onChange(): void
}

export class HealthWatch {
  readonly #options: HealthOptions
  #cancel: Cancel = () => undefined
  #stopped = false
  #respondedMs: number | undefined
  #runtime: string | undefined
  #network: string | undefined = 'container runtime status check may not have completed yet'
  #shown = ''
  /** The time at which the runtime became unhealthy, or undefined if it is healthy. */
  #unhealthySinceMs: number | undefined
  /** The runtime's last reported status. */
  status: RuntimeStatus | undefined

  constructor(options: HealthOptions) {
    this.#options = options
  }

  async check(): Promise<void> {
    const { client, clock } = this.#options
    try {
      this.status = await client.status()
      const { conditions } = this.status
      this.#respondedMs = clock.now()
      this.#runtime = conditionError('container runtime not ready', 'RuntimeReady', conditions)
      this.#network = conditionError('container runtime network not ready', 'NetworkReady', conditions)
    } catch {
      // The last status applies until `silenceMs` has passed.
    }
    this.#compare()
  }

  async run(): Promise<void> {
    await this.check()
    if (this.#stopped) return
    this.#cancel = this.#options.clock.timer(this.#pauseMs(), () => void this.run())
  }

  #pauseMs(): number {
    const { runtime, network } = this.now()
    const nowMs = this.#options.clock.monotonic()
    this.#unhealthySinceMs = runtime.length === 0 && network === undefined ? undefined : (this.#unhealthySinceMs ?? nowMs)
    if (this.#unhealthySinceMs === undefined) return this.#options.clock.roughly(pollMs)
    return Math.min(pollMs, Math.max(unhealthyPollMs, (nowMs - this.#unhealthySinceMs - fastPollingMs) * unhealthyPollFactor))
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }

  now(): RuntimeHealth {
    const nowMs = this.#options.clock.now()
    const runtime: string[] = []
    if (this.#respondedMs === undefined) runtime.push('container runtime status check may not have completed yet')
    else if (this.#respondedMs + scaled(silenceMs) <= nowMs) runtime.push('container runtime is down')
    const silentMs = nowMs - this.#options.relistedMs()
    if (Number.isFinite(silentMs) && silentMs > scaled(relistSilenceMs))
      runtime.push(`PLEG is not healthy: pleg was last seen active ${goDuration(silentMs)} ago; threshold is 3m0s`)
    if (this.#runtime !== undefined) runtime.push(this.#runtime)
    return { runtime, network: this.#network }
  }

  #compare(): void {
    const { runtime, network } = this.now()
    const shown = [...runtime.map((text) => text.replace(/active .* ago/, '')), network].join('\n')
    if (shown === this.#shown) return
    this.#shown = shown
    this.#options.onChange()
  }
}

function conditionError(what: string, type: string, conditions: readonly RuntimeCondition[]): string | undefined {
  const found = conditions.find((condition) => condition.type === type)
  if (found?.status) return undefined
  return `${what}: ${type}=false reason:${found?.reason ?? ''} message:${found?.message ?? ''}`
}
