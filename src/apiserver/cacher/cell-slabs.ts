/**
 * Packs the cells of a large cache into slabs, so that the memory of deleted objects returns to the system. glibc keeps the space of small
 * buffers for as long as any later allocation lives, whereas a slab gets a mapping of its own (component-base/small-memory.ts).
 *
 * Bytes in a slab are never reused, so a response that is still being sent stays valid. The garbage collector frees a slab without cells.
 */
import type { CellMemory } from './cell-memory.js'

const slabBytes = 2 * 2 ** 20
/** A smaller cache would waste much of its slab. */
const largeCacheBytes = 2 * slabBytes
/** The cells of a slab that is less full move to a new one. */
const usedShareMin = 2 / 3
/** A search for sparse slabs visits every cell, so it waits until this share of the cache may have been released. */
const releasedShareMax = 1 / 4

const slabs = new WeakSet<ArrayBufferLike>()

interface Bytes {
  bytes: Uint8Array
}

/** Returns whether a buffer is a slab. Each cell in a slab is followed by a newline of its own. */
export function isSlab(buffer: ArrayBufferLike): boolean {
  return slabs.has(buffer)
}

export class CellSlabs {
  readonly #memory: CellMemory
  readonly #cache: { readonly bytes: number }
  /** The slab that is being filled. */
  #slab: ArrayBufferLike | undefined
  #filledBytes = 0
  #releasedBytes = 0

  constructor(memory: CellMemory, cache: { readonly bytes: number }) {
    this.#memory = memory
    this.#cache = cache
  }

  allocate(size: number): Uint8Array {
    if (this.#cache.bytes < largeCacheBytes || size > slabBytes / 2) return this.#memory.allocate(size, this.#cache)
    return this.#allocateInSlab(size)
  }

  /** Notes that cells of up to this size are no longer in use. `cellsInUse` returns all others, whose bytes may then move. */
  release(bytes: number, cellsInUse: () => readonly Bytes[]): void {
    if (!this.#slab) return
    this.#releasedBytes += bytes
    if (this.#releasedBytes < Math.max(slabBytes, this.#cache.bytes * releasedShareMax)) return
    this.#releasedBytes = 0
    this.#emptySparseSlabs(cellsInUse())
  }

  #allocateInSlab(size: number): Uint8Array {
    if (!this.#slab || this.#filledBytes + size > slabBytes) {
      this.#slab = this.#memory.allocate(slabBytes, this.#cache).buffer
      this.#filledBytes = 0
      slabs.add(this.#slab)
    }
    this.#filledBytes += size
    return new Uint8Array(this.#slab, this.#filledBytes - size, size)
  }

  #emptySparseSlabs(cells: readonly Bytes[]): void {
    const usedBytes = new Map<ArrayBufferLike, number>()
    for (const { bytes } of cells) {
      const { buffer, length } = bytes
      if (buffer !== this.#slab && isSlab(buffer)) usedBytes.set(buffer, (usedBytes.get(buffer) ?? 0) + length)
    }
    for (const cell of cells) {
      const { buffer, byteOffset, length } = cell.bytes
      if ((usedBytes.get(buffer) ?? slabBytes) >= slabBytes * usedShareMin) continue
      const line = this.#allocateInSlab(length + 1)
      line.set(new Uint8Array(buffer, byteOffset, length + 1))
      cell.bytes = line.subarray(0, length)
    }
  }
}
