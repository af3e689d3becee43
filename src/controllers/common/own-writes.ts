import type { KubeObject } from '../../api/object.js'

interface Written {
  /** Resource versions that the cache has not shown yet. */
  readonly versions: Set<number>
  /** Names whose deletion the cache has not shown yet. */
  readonly deletions: Set<string>
  /** Whether a reconcile was skipped because of these writes and must be requeued. */
  waiting: boolean
}

interface Cache {
  readonly resourceVersion: string
  readonly lister: { get(key: string): KubeObject | undefined }
}

/**
 * Tracks, for each key, the controller's writes that have not reached its cache. Acting on the stale cache would repeat them. The resource
 * versions of a resource are ordered (KEP-5504), so a cache that has reached a version includes all earlier writes.
 */
export class OwnWrites {
  readonly #byKey = new Map<string, Written>()

  /** Records the object that the API server returned for a write. */
  wrote(key: string, response: KubeObject): void {
    this.#of(key).versions.add(Number(response.metadata.resourceVersion))
  }

  /** Records a deletion. `cacheKey` is the object's "namespace/name". */
  deleted(key: string, cacheKey: string): void {
    this.#of(key).deletions.add(cacheKey)
  }

  /** Returns false while the cache is stale. `seen` then requests a reconcile on the next event. */
  isCurrent(key: string, cache: Cache): boolean {
    const written = this.#byKey.get(key)
    if (!written) return true
    const reached = Number(cache.resourceVersion)
    for (const version of written.versions) if (version <= reached) written.versions.delete(version)
    for (const name of written.deletions) {
      const present = cache.lister.get(name)
      if (!present || present.metadata.deletionTimestamp) written.deletions.delete(name)
    }
    if (written.versions.size === 0 && written.deletions.size === 0) {
      this.#byKey.delete(key)
      return true
    }
    written.waiting = true
    return false
  }

  /**
   * Handles an informer event. Returns whether to reconcile the key, which is unnecessary if the event only echoes the controller's write.
   */
  seen(key: string, object: KubeObject, cacheKey: string, change: 'add' | 'update' | 'delete'): boolean {
    const written = this.#byKey.get(key)
    if (!written) return true
    const own = change === 'delete' ? written.deletions.delete(cacheKey) : written.versions.delete(Number(object.metadata.resourceVersion))
    return !own || written.waiting
  }

  forget(key: string): void {
    this.#byKey.delete(key)
  }

  #of(key: string): Written {
    let written = this.#byKey.get(key)
    if (!written) this.#byKey.set(key, (written = { versions: new Set(), deletions: new Set(), waiting: false }))
    return written
  }
}
