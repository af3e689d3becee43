/**
 * Estimates the seats that a request needs (KEP-1040). A list costs more with more bytes (SizeBasedListCostEstimate). A write costs
 * more with more watchers, which are notified after the response.
 */
import { isTrue, type RequestInfo } from '../request-info.js'

export interface Work {
  readonly seats: number
  /** The seats that stay occupied for `finalMs` after the response. */
  readonly finalSeats: number
  readonly finalMs: number
}

/** The figures of a resource's watch cache. */
export interface Stored {
  /** The number of objects. */
  readonly size: number
  /** The total size of the objects. */
  readonly bytes: number
  readonly watcherCount: number
}

const bytesPerSeat = 100_000
/** A list from the cache is streamed, so it counts as no larger than this. */
const streamedBytesMax = 1_000_000
const listSeatsMax = 100
const watchesPerSeat = 10
const msPerSeatOfWatches = 5
const writeSeatsMax = 10
const writes = new Set(['create', 'update', 'patch', 'delete', 'deletecollection'])

const single: Work = { seats: 1, finalSeats: 0, finalMs: 0 }

/** `most` limits the seats of one request. `stored` is undefined if this server does not store the resource. */
export function workOf(info: RequestInfo, query: URLSearchParams, stored: Stored | undefined, most: number): Work {
  if (!stored) return single
  if (info.verb === 'list' || (info.verb === 'watch' && startsWithList(query))) {
    const seats = Math.min(Math.ceil(listedBytes(info, query, stored) / bytesPerSeat), most, listSeatsMax)
    return seats <= 1 ? single : { ...single, seats }
  }
  if (stored.watcherCount < watchesPerSeat || !writes.has(info.verb)) return single
  const wanted = Math.ceil(stored.watcherCount / watchesPerSeat)
  const finalSeats = Math.max(1, Math.min(wanted, most, writeSeatsMax))
  return { seats: 1, finalSeats, finalMs: (wanted * msPerSeatOfWatches) / finalSeats }
}

function startsWithList(query: URLSearchParams): boolean {
  return isTrue(query.get('sendInitialEvents')) || !namesRevision(query)
}

function namesRevision(query: URLSearchParams): boolean {
  return !['', '0'].includes(query.get('resourceVersion') ?? '')
}

/** Estimates the bytes that a list holds in memory at one time. */
function listedBytes({ verb, name }: RequestInfo, query: URLSearchParams, { size, bytes }: Stored): number {
  if (size === 0) return 0
  const limit = Number(query.get('limit'))
  const isCached = verb === 'watch' || !readsPastRevision(query, limit)
  let objects = limit > 0 ? Math.min(limit, size) : size
  if (name !== '') objects = 1
  // A filtered page can need many objects before it is full.
  else if (!isCached && (query.get('labelSelector') || query.get('fieldSelector'))) objects = Math.max(objects, size / 2)
  const total = (objects * bytes) / size
  return isCached ? Math.min(total, streamedBytesMax) : total
}

function readsPastRevision(query: URLSearchParams, limit: number): boolean {
  const match = query.get('resourceVersionMatch')
  return match ? match !== 'NotOlderThan' : Boolean(query.get('continue')) || (limit > 0 && namesRevision(query))
}
