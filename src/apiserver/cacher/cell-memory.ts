/**
 * Allocates the bytes of cached objects, so that the number of full garbage collections does not grow with the cache.
 *
 * V8 runs a full collection whenever ArrayBuffers have grown by 64 MiB, and each one slows the server of a large cluster for over a
 * second. V8 does not count SharedArrayBuffers. Once a cache is large, all caches therefore use those for most of their bytes. The share
 * that V8 still counts limits the garbage to about the size of the largest cache.
 */
const bytesPerCollection = 64 * 2 ** 20

interface Cache {
  readonly bytes: number
}

export class CellMemory {
  #largest: WeakRef<Cache> | undefined
  /** The bytes that may still be allocated without V8 counting them. */
  #creditBytes = 0

  allocate(size: number, cache: Cache): Uint8Array {
    if (size <= this.#creditBytes) {
      this.#creditBytes -= size
      return new Uint8Array(new SharedArrayBuffer(size))
    }
    const largestBytes = this.#largest?.deref()?.bytes ?? 0
    if (cache.bytes > largestBytes) this.#largest = new WeakRef(cache)
    this.#creditBytes += size * Math.floor(Math.max(cache.bytes, largestBytes) / bytesPerCollection)
    return new Uint8Array(size)
  }
}
