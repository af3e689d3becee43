/** Checks how useful an API server would be behind the virtual IP. */
import type { Clock } from '../../base/clock.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { Transport } from '../../client/client.js'
import { Background } from './background.js'
import type { Times } from './times.js'

/**
 * From best to worst. An 'unready' server fails a check such as etcd's, but serves cached reads and useful errors. A 'silent' one has not
 * responded yet. One that is 'down' refuses connections, or is starting or stopping.
 */
const ranking = ['ready', 'unready', 'silent', 'down', 'fenced'] as const
export type Health = (typeof ranking)[number]

/** Never rejects. */
export type HealthCheck = () => Promise<Health>

export function bestHealth(results: readonly Health[]): Health {
  return ranking.find((health) => results.includes(health)) ?? 'down'
}

/** Interprets a response to /readyz, from Quorate's API server or upstream's. */
export function healthOfResponse(status: number, text: string): Health {
  if (status === 200) return 'ready'
  if (text.includes('[-]fence failed')) return 'fenced'
  return status === 500 && !/\[-\](shutdown|informer-sync|poststarthook)/.test(text) ? 'unready' : 'down'
}

export interface ReadinessOptions {
  connect(as: 'anonymous' | 'user'): Transport
  readonly clock: Clock
  readonly timeoutMs: number
}

/**
 * Checks one server anonymously, so that an expired client certificate does not matter. It authenticates only if the server requires it. A
 * server that responds, but hides its readiness from this node, counts as unready.
 */
export class Readiness {
  readonly #options: ReadinessOptions
  #as: 'anonymous' | 'user' = 'anonymous'
  #transport: Transport | undefined

  constructor(options: ReadinessOptions) {
    this.#options = options
  }

  async check(): Promise<Health> {
    const limit = new AbortController()
    const cancel = this.#options.clock.timer(this.#options.timeoutMs, () => limit.abort(new Error('the health check timed out')))
    let hasResponded = false
    try {
      const health = await this.#request(limit.signal)
      hasResponded = true
      return health ?? (await this.#request(limit.signal)) ?? 'unready'
    } catch {
      // The connection may lead to a previous holder.
      await this.close()
      this.#as = 'anonymous'
      if (limit.signal.aborted) return 'silent'
      return hasResponded ? 'unready' : 'down'
    } finally {
      cancel()
    }
  }

  async close(): Promise<void> {
    const transport = this.#transport
    this.#transport = undefined
    await transport?.close()
  }

  /** Returns undefined if the server rejected the client. The next request then uses the other identity. */
  async #request(signal: AbortSignal): Promise<Health | undefined> {
    this.#transport ??= this.#options.connect(this.#as)
    const { status, body } = await untilAborted(this.#transport.request({ method: 'GET', path: '/readyz', signal }), signal)
    if (status !== 401 && status !== 403) return healthOfResponse(status, new TextDecoder().decode(body))
    this.#as = this.#as === 'user' ? 'anonymous' : 'user'
    await this.close()
    return undefined
  }
}

/** Repeats a check on demand, without ever waiting long for it. */
export class Probe {
  readonly #check: HealthCheck
  readonly #clock: Clock
  readonly #background: Background
  #latest: Health = 'silent'
  #latestAtMs = Number.NEGATIVE_INFINITY
  #tookMs = 0
  /** When a check last found the server ready. */
  readyAtMs = Number.NEGATIVE_INFINITY

  constructor(check: HealthCheck, clock: Clock) {
    this.#check = check
    this.#clock = clock
    this.#background = new Background(clock)
  }

  async health(times: Times): Promise<Health> {
    await this.#background.run(async () => {
      const startedAtMs = this.#clock.monotonic()
      this.#latest = await this.#check()
      this.#latestAtMs = this.#clock.monotonic()
      this.#tookMs = this.#latestAtMs - startedAtMs
      if (this.#latest === 'ready') this.readyAtMs = this.#latestAtMs
    }, times.responseMs)
    // A result must last until the next one, which takes seconds on a busy host or without etcd.
    const validMs = this.#tookMs + (this.#latest === 'ready' ? times.freshMs : times.lifetimeMs)
    return this.#clock.monotonic() - this.#latestAtMs <= validMs ? this.#latest : 'silent'
  }
}
