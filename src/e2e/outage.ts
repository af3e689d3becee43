/** Measures how long the API is unavailable. */
import type { Client } from '../client/client.js'
import { type Waiter, withTimeLimit } from '../test-pods/wait.js'

/** The effect of killing one control plane node. `-o json` prints it as it is, so its keys are a public interface. */
export interface Outage {
  readonly node: string
  readonly reads: Availability
  readonly writes: Availability
}

export interface Availability {
  /** The longest time without a successful response. A request that stalls counts like one that fails. */
  readonly longestGapMs: number
  readonly requests: number
  readonly failedRequests: number
  readonly hasRecovered: boolean
}

export interface Measuring extends Waiter {
  /** Returns a client with a new connection. */
  connect(): Client
  /** Returns whether the node has been killed. Only requests that start after that count toward the recovery. */
  isKilled(): boolean
}

const pauseMs = 100
const requestMs = 2_000
/** Longer than an etcd election, so that a failure that shows late is still measured. */
const stableMs = 3_000
export const recoveryMs = 60_000

/** Sends one request after another until they have succeeded for a while after the kill, or until the time is up. */
export async function measure(measuring: Measuring, send: (client: Client) => Promise<unknown>): Promise<Availability> {
  const { clock, signal, isKilled } = measuring
  const startedMs = clock.monotonic()
  let lastSuccessMs = startedMs
  let stableSinceMs: number | undefined
  const counts = { longestGapMs: 0, requests: 0, failedRequests: 0 }
  for (;;) {
    const isAfterKill = isKilled()
    const hasSucceeded = await succeeds(measuring, send)
    const nowMs = clock.monotonic()
    counts.requests++
    counts.longestGapMs = Math.max(counts.longestGapMs, Math.round(nowMs - lastSuccessMs))
    if (hasSucceeded) lastSuccessMs = nowMs
    else counts.failedRequests++
    stableSinceMs = hasSucceeded && isAfterKill ? (stableSinceMs ?? nowMs) : undefined
    const hasRecovered = stableSinceMs !== undefined && nowMs - stableSinceMs >= stableMs
    if (hasRecovered || nowMs - startedMs > recoveryMs) return { ...counts, hasRecovered }
    await clock.sleep(pauseMs, signal)
  }
}

/** Connects for each request, as kubectl does. A lasting connection would show only the one server that it happens to reach. */
async function succeeds(measuring: Measuring, send: (client: Client) => Promise<unknown>): Promise<boolean> {
  const client = measuring.connect()
  try {
    await withTimeLimit(measuring, requestMs, () => send(client))
    return true
  } catch {
    return false
  } finally {
    await client.close()
  }
}
