/**
 * Estimates the seats that a request needs (KEP-1040). A list costs more with more objects. A write costs more with more watchers, which
 * are notified after the response.
 */
import type { RequestInfo } from '../request-info.js'

export interface Work {
  readonly seats: number
  /** The seats that stay occupied for `finalMs` after the response. */
  readonly finalSeats: number
  readonly finalMs: number
}

/** The object and watcher counts of a resource's watch cache. */
export interface Stored {
  readonly size: number
  readonly watcherCount: number
}

const objectsPerSeat = 100
const watchesPerSeat = 10
const msPerSeatOfWatches = 5
const seatsMax = 10
const writes = new Set(['create', 'update', 'patch', 'delete', 'deletecollection'])

const single: Work = { seats: 1, finalSeats: 0, finalMs: 0 }

/** `most` limits the seats of one request. `stored` is undefined if this server does not store the resource. */
export function workOf(info: RequestInfo, stored: Stored | undefined, most: number, sendsInitialEvents = false): Work {
  if (!stored) return single
  const bound = Math.min(most, seatsMax)
  if (info.verb === 'list' || (info.verb === 'watch' && sendsInitialEvents)) {
    const seats = info.name === '' ? Math.ceil(stored.size / objectsPerSeat) : 1
    return seats <= 1 ? single : { ...single, seats: Math.max(1, Math.min(seats, bound)) }
  }
  if (stored.watcherCount < watchesPerSeat || !writes.has(info.verb)) return single
  const wanted = Math.ceil(stored.watcherCount / watchesPerSeat)
  const finalSeats = Math.max(1, Math.min(wanted, bound))
  return { seats: 1, finalSeats, finalMs: (wanted * msPerSeatOfWatches) / finalSeats }
}
