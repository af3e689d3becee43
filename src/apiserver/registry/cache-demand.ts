/**
 * Decides when writes can rely on a resource's watch cache, which otherwise starts only with the first read.
 *
 * Without the cache, every update and every apply reads its object from the store. That costs about three times as much as receiving
 * the event of a write.
 */
import type { StoredResource } from './resource.js'

/** The collection is first counted after this many reads from the store, and again whenever their number has doubled. */
const readsMin = 16
/** Loading this many objects into the cache costs about as much as one read from the store. */
const objectsPerRead = 4
/** Limits the creates that are remembered while the cache is behind. */
const unseenMax = 1024

interface Demand {
  /** Counts the reads that a started cache would have saved. */
  reads: number
  /** The revisions of this server's latest creates by key, oldest first. The cache may not have them yet. */
  readonly unseen: Map<string, number>
  /** The revision of the latest create that is not in `unseen`. */
  forgottenUpTo: number
}

const demands = new WeakMap<StoredResource, Demand>()

function demandOf(stored: StoredResource): Demand {
  let demand = demands.get(stored)
  if (!demand) demands.set(stored, (demand = { reads: 0, unseen: new Map(), forgottenUpTo: 0 }))
  return demand
}

/** Starts the cache in the background, once the reads that it would have saved have cost as much as loading it. */
export function noteCacheMiss(stored: StoredResource): void {
  const { cacher, store, prefix, webhook } = stored
  // A cache would send every object to the conversion webhook.
  if (cacher.started || webhook) return
  const reads = ++demandOf(stored).reads
  if (reads < readsMin || !Number.isInteger(Math.log2(reads))) return
  store
    .range(prefix, { limit: 1, serializable: true })
    .then(({ count }) => (count <= reads * objectsPerRead ? cacher.ready() : undefined))
    // Writes do not need the cache. The next reader tries again and gets the error.
    .catch(() => undefined)
}

/** Remembers a create until the cache has its event. */
export function noteCreated(stored: StoredResource, key: string, revision: number): void {
  const { cacher } = stored
  const demand = demandOf(stored)
  const { unseen } = demand
  for (const [oldKey, oldRevision] of unseen) {
    const isAwaited = cacher.started && oldRevision > cacher.revision
    if (isAwaited && unseen.size < unseenMax) break
    unseen.delete(oldKey)
    demand.forgottenUpTo = Math.max(demand.forgottenUpTo, oldRevision)
  }
  unseen.set(key, revision)
}

/** Returns true if the cache is loaded and lacks the object. Another API server may have just created it. */
export function isAbsentFromCache(stored: StoredResource, key: string): boolean {
  const { cacher } = stored
  if (cacher.revision === 0 || cacher.get(key)) return false
  const { unseen, forgottenUpTo } = demandOf(stored)
  return cacher.revision >= Math.max(unseen.get(key) ?? 0, forgottenUpTo)
}
