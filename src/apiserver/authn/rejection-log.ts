/** Logs why credentials were rejected, because the client receives only 401 Unauthorized. */
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Credentials } from './authenticator.js'
import { InvalidTokenError } from './token-authenticator.js'

/** Any client can cause a rejection, so the log must not grow with the rate of requests. */
const intervalMs = 1_000

export function rejectionLog(clock: Clock, logger: Logger): (rejection: unknown, credentials: Credentials) => void {
  let loggedAtMs = Number.NEGATIVE_INFINITY
  return (rejection, { untrustedCertificate }) => {
    if (clock.monotonic() - loggedAtMs < intervalMs) return
    loggedAtMs = clock.monotonic()
    const tokenError = rejection instanceof InvalidTokenError ? `[invalid bearer token, ${rejection.why}]` : 'invalid bearer token'
    logger.error('Unable to authenticate the request', { error: untrustedCertificate ?? tokenError })
  }
}
