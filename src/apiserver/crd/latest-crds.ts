/** Makes a request wait, for a bounded time, until this API server serves every CRD that any client can have seen as established. */
import { type StatusError, serviceUnavailable } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { within } from '../../base/within.js'

const waitMs = 2_000

export interface LatestCrdsDeps {
  readonly clock: Clock
  /** Resolves when the cache of CRDs includes every acknowledged write. */
  refresh(): Promise<void>
  /** Serves the CRDs that are in the cache. */
  serveCached(): Promise<void>
}

/** Returns a function that resolves to false if the store is too slow or unavailable. */
export function latestCrds({ clock, refresh, serveCached }: LatestCrdsDeps): () => Promise<boolean> {
  /** While a call to the store is overdue, more requests would only wait in vain and hold their seats. */
  let overdueCount = 0
  return async () => {
    if (overdueCount > 0) return false
    const refreshed = refresh()
    try {
      await within(clock, scaled(waitMs), refreshed)
    } catch {
      overdueCount++
      void refreshed.catch(() => undefined).then(() => overdueCount--)
      return false
    }
    await serveCached()
    return true
  }
}

/** Replaces a 404 that the server cannot confirm, which a controller would take to mean that its CRD was deleted. */
export function unconfirmedPath(): StatusError {
  return serviceUnavailable('the API server cannot read the latest CustomResourceDefinitions from the store, please try again', 1)
}
