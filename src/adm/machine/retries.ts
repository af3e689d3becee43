/**
 * The one rule by which the commands on hosts retry API requests. They repeat a request after 429, a server error or a lost connection,
 * for a limited time. A write takes effect once, and its caller gets the response that the first attempt would have had.
 */
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { messageOf } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { type Warning, warning } from '../../base/warning.js'
import { ConnectionError, NotSent, type Transport, type TransportRequest, type TransportResponse } from '../../client/client.js'
import { statusErrorOf } from '../../client/rest-client.js'
import { isRepeatable, responseOfEarlierAttempt, withFixedName } from './repeated-writes.js'

export interface RetryOptions {
  readonly clock: Clock
  /** The limit for each request, such as "1m0s" (timeouts.kubernetesAPICall). */
  readonly timeout?: string | undefined
  /** Reports a failure that lasts, so that the command does not seem to hang. */
  readonly warn?: (message: Warning) => void
}

/** kubeadm's default for timeouts.kubernetesAPICall. */
const defaultTimeoutMs = 60_000
/** Without a timeout, a server that was never reached gets less time, because it is probably down or the address is wrong. */
const firstContactMs = 3_000
/** A request with a deadline of its own is a probe, whose caller can continue without a response. */
const probeMs = 500
const silentMs = 4_000
const pauseMsMin = 100
const pauseMsMax = 1_000

type Outcome = TransportResponse | ConnectionError

export function transportWithRetries(transport: Transport, { clock, timeout, warn }: RetryOptions): Transport {
  let wasReached = false
  let hasWarned = false

  const limitMsOf = ({ signal, timeoutMs }: TransportRequest, outcome: Outcome): number => {
    if (signal !== undefined || timeoutMs !== undefined) return outcome instanceof NotSent ? 0 : probeMs
    return parseDurationMs(timeout ?? '') ?? (wasReached ? defaultTimeoutMs : firstContactMs)
  }

  const send = async (request: TransportRequest): Promise<TransportResponse> => {
    const startedAtMs = clock.monotonic()
    let mayBeApplied = false
    for (let pauseMs = pauseMsMin; ; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
      const outcome = await attempt(transport, request)
      wasReached ||= !(outcome instanceof NotSent)
      if (!isTransient(request, outcome)) {
        hasWarned = false
        const response = responseOf(outcome)
        return (mayBeApplied ? await responseOfEarlierAttempt(request, response, send) : undefined) ?? response
      }
      mayBeApplied ||= !wasRejected(outcome)
      const elapsedMs = clock.monotonic() - startedAtMs
      const leftMs = scaled(limitMsOf(request, outcome)) - elapsedMs
      if (leftMs <= 0 || (mayBeApplied && !isRepeatable(request))) return responseOf(outcome)
      if (elapsedMs >= scaled(silentMs) && !hasWarned) {
        hasWarned = true
        warn?.(retryWarning(request, outcome, leftMs))
      }
      await clock.sleep(Math.min(Math.max(pauseMs, retryAfterMs(outcome)), leftMs), request.signal)
    }
  }

  return {
    request: (request) => send(withFixedName(request)),
    stream: (request) => transport.stream(request),
    close: () => transport.close(),
  }
}

function attempt(transport: Transport, request: TransportRequest): Promise<Outcome> {
  return transport.request(request).catch((error: unknown) => {
    if (error instanceof ConnectionError) return error
    throw error
  })
}

function responseOf(outcome: Outcome): TransportResponse {
  if (outcome instanceof ConnectionError) throw outcome
  return outcome
}

function isTransient({ path }: TransportRequest, outcome: Outcome): boolean {
  // Waiting does not fix a certificate, or reopen a client.
  if (outcome instanceof ConnectionError) return !/certificate|the client has been closed/i.test(outcome.message)
  if (outcome.status === 429) return true
  // The status of a health endpoint is the result that its caller wants.
  return outcome.status >= 500 && outcome.status !== 501 && !/^\/(healthz|livez|readyz)\b/.test(path)
}

/** Returns whether the request has certainly had no effect. */
function wasRejected(outcome: Outcome): boolean {
  return outcome instanceof ConnectionError ? outcome instanceof NotSent : outcome.status === 429
}

function retryAfterMs(outcome: Outcome): number {
  return outcome instanceof ConnectionError ? 0 : 1000 * (Number(outcome.headers['retry-after']) || 0)
}

function retryWarning({ method, path }: TransportRequest, outcome: Outcome, leftMs: number): Warning {
  const error = outcome instanceof ConnectionError ? outcome : statusErrorOf(outcome.status, Buffer.from(outcome.body).toString())
  return warning(`${method} ${path} keeps failing: ${messageOf(error)}. Retrying for up to ${Math.ceil(leftMs / 1000)}s`, {
    changesNoResult: 'the command fails unless a later attempt succeeds',
  })
}
