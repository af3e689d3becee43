import type { Clock } from '../base/clock.js'
import type { LeaseId, Store } from '../storage/store.js'

/** Limits on how many objects share a lease and how long it is reused. As upstream, sharing avoids the cost of one lease per key. */
const objectsMax = 1000
const joinMs = 60_000

/** Returns a function that provides leases for objects with a TTL, such as Events. An object can outlive its TTL by up to a minute. */
export function sharedLeases(store: Store, clock: Clock): (ttlSeconds: number) => Promise<LeaseId> {
  const open = new Map<number, { lease: Promise<LeaseId>; objects: number; untilMs: number }>()
  return (ttlSeconds) => {
    const current = open.get(ttlSeconds)
    if (current && current.objects < objectsMax && clock.monotonic() < current.untilMs) {
      current.objects++
      return current.lease
    }
    const lease = store.grantLease(ttlSeconds + joinMs / 1000)
    open.set(ttlSeconds, { lease, objects: 1, untilMs: clock.monotonic() + joinMs })
    // Do not reuse a failed grant.
    lease.catch(() => open.delete(ttlSeconds))
    return lease
  }
}
