/**
 * Allocates the bytes of cached objects, so that the number of full garbage collections does not grow with the cache.
 *
 * V8 runs a full collection whenever ArrayBuffers have grown by 64 MiB, and then marks the heap in a hurry, which blocks the server of a
 * large cluster for over a second. V8 does not count SharedArrayBuffers. A large cache therefore uses those for most of its bytes. The
 * share that V8 still counts limits the garbage to about the size of the cache.
 */
const bytesPerCollection = 64 * 2 ** 20

export class CellMemory {
  /** The bytes that may still be allocated without V8 counting them. */
  #creditBytes = 0

  allocate(size: number, cacheBytes: number): Uint8Array {
    if (size <= this.#creditBytes) {
      this.#creditBytes -= size
      return new Uint8Array(new SharedArrayBuffer(size))
    }
    this.#creditBytes += size * Math.floor(cacheBytes / bytesPerCollection)
    return new Uint8Array(size)
  }
}
