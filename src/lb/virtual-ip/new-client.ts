/**
 * Checks whether an API server accepts a client that connects now. An open connection hides a wrong clock, an expired serving certificate
 * and a lost client CA. A rejection can also be due to this node's own clock or credentials, so one result alone never moves the address.
 */
import type { Clock } from '../../base/clock.js'
import { untilAborted } from '../../base/until-aborted.js'
import type { Transport } from '../../client/client.js'
import { Background } from './background.js'
import type { Times } from './times.js'

/** A server that is slow, overloaded or starting gives 'unknown'. */
export type Verdict = 'accepted' | 'rejected' | 'unknown'

/** Never rejects. */
export type NewClientCheck = () => Promise<Verdict>

export interface NewClientOptions {
  /** Returns an unused transport that verifies the server, and has this node's credentials. */
  connect(): Transport
  readonly clock: Clock
  readonly timeoutMs: number
}

export async function checkNewClient({ connect, clock, timeoutMs }: NewClientOptions): Promise<Verdict> {
  const limit = new AbortController()
  const cancel = clock.timer(timeoutMs, () => limit.abort(new Error('the check timed out')))
  let transport: Transport | undefined
  try {
    transport = connect()
    // Every authenticated user can read this path, and an anonymous one cannot. It needs neither etcd nor a webhook.
    const { status } = await untilAborted(transport.request({ method: 'GET', path: '/api', signal: limit.signal }), limit.signal)
    if (status === 401 || status === 403) return 'rejected'
    return status === 200 ? 'accepted' : 'unknown'
  } catch {
    return transport && !limit.signal.aborted ? 'rejected' : 'unknown'
  } finally {
    cancel()
    await transport?.close()
  }
}

/** Repeats a check in the background. Each one costs a TLS handshake, so it does that rarely unless the caller needs a new result. */
export class NewClientProbe {
  readonly #check: NewClientCheck
  readonly #clock: Clock
  readonly #background: Background
  #latest: Verdict = 'unknown'
  #latestAtMs = Number.NEGATIVE_INFINITY

  constructor(check: NewClientCheck, clock: Clock) {
    this.#check = check
    this.#clock = clock
    this.#background = new Background(clock)
  }

  /** The time since the latest result. */
  get ageMs(): number {
    return this.#clock.monotonic() - this.#latestAtMs
  }

  /** Returns the latest result, unless it is out of date. */
  verdict({ lifetimeMs }: Times): Verdict {
    return this.ageMs < lifetimeMs ? this.#latest : 'unknown'
  }

  /** Starts a check if one is due, and does not wait for it. */
  refresh({ reconnectMs, freshMs }: Times): void {
    const intervalMs = this.#latest === 'accepted' ? reconnectMs : freshMs
    if (this.ageMs >= intervalMs) void this.#run(0)
  }

  /** Starts a check, and waits briefly for it. */
  repeat({ responseMs }: Times): Promise<void> {
    return this.#run(responseMs)
  }

  #run(waitMs: number): Promise<void> {
    return this.#background.run(async () => {
      this.#latest = await this.#check()
      this.#latestAtMs = this.#clock.monotonic()
    }, waitMs)
  }
}
