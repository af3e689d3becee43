/**
 * Shuts down gracefully in upstream's order. The server fails /readyz, waits for load balancers to notice, drains its connections, ends
 * watches at an event boundary, and finishes the requests in flight.
 */
import type { Clock } from '../../base/clock.js'
import type { Listening } from '../http/listen.js'
import type { ApiServer } from '../server.js'

export interface ShutDownOptions {
  /** --shutdown-delay-duration */
  readonly delayMs: number
  /** Whether to keep listening and reject new requests with 429 during the drain (--shutdown-send-retry-after). */
  readonly sendRetryAfter: boolean
  /** How long running requests may take (--request-timeout). */
  readonly finishMs: number
  /** The additional time for long-running requests (logs, exec) and for slow watchers to read their last events. */
  readonly graceMs: number
}

export async function shutDown(
  { server, listening, clock }: { server: ApiServer; listening: Listening; clock: Clock },
  { delayMs, sendRetryAfter, finishMs, graceMs }: ShutDownOptions,
): Promise<void> {
  const released = server.retire()
  if (delayMs > 0) await clock.sleep(delayMs)
  await released
  if (sendRetryAfter) server.rejectNewRequests()
  listening.leave({ accept: sendRetryAfter })
  let cancel: () => void = () => undefined
  const late = new Promise<void>((resolve) => {
    cancel = clock.timer(finishMs, resolve)
  })
  await Promise.race([server.finish(), late])
  cancel()
  await server.stop()
  await listening.close(graceMs)
}
