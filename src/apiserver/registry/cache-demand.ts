/**
 * Decides when writes start a resource's watch cache, which otherwise starts only with the first read.
 *
 * Without the cache, every update and every apply reads its object from the store. That costs about three times as much as receiving
 * the event of a write.
 */
import type { StoredResource } from './resource.js'

/** The collection is first counted after this many reads from the store, and again whenever their number has doubled. */
const readsMin = 16
/** Loading this many objects into the cache costs about as much as one read from the store. */
const objectsPerRead = 4

/** Counts the reads that a started cache would have saved. */
const missedReads = new WeakMap<StoredResource, number>()

/** Starts the cache in the background, once the reads that it would have saved have cost as much as loading it. */
export function noteCacheMiss(stored: StoredResource): void {
  const { cacher, store, prefix, webhook } = stored
  // A cache would send every object to the conversion webhook.
  if (cacher.started || webhook) return
  const reads = (missedReads.get(stored) ?? 0) + 1
  missedReads.set(stored, reads)
  if (reads < readsMin || !Number.isInteger(Math.log2(reads))) return
  store
    .range(prefix, { limit: 1, serializable: true })
    .then(({ count }) => (count <= reads * objectsPerRead ? cacher.ready() : undefined))
    // Writes do not need the cache. The next reader tries again and gets the error.
    .catch(() => undefined)
}
