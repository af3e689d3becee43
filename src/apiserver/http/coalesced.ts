import { sizeOf } from '../handler.js'

/** The size of one write of a long response. It is also about what a stalled client keeps in memory. */
const pieceBytes = 512 * 1024

/** Weakly caches joined pieces by the index of their first chunk, because identical list responses share their chunks. */
const joinedPieces = new WeakMap<readonly Uint8Array[], Map<number, WeakRef<Uint8Array>>>()

/**
 * Longer responses do not share their pieces. Only a full garbage collection frees a weakly held buffer, and V8 starts one for every
 * 64 MiB of buffers, so each list of a large cluster would cause several.
 */
export const sharedBytesMax = 48 * 2 ** 20
/** A busy server writes one piece in each turn of its event loop, so the pieces of a very long response are larger. */
const reusedPieceBytes = 4 * 2 ** 20

/** Copies the chunks into one buffer again and again. Each piece is valid only until the next one is requested. */
export function* throughOneBuffer(chunks: readonly Uint8Array[]): Generator<Uint8Array, undefined> {
  const buffer = Buffer.allocUnsafe(reusedPieceBytes)
  let size = 0
  for (const chunk of chunks) {
    if (size > 0 && size + chunk.length > buffer.length) {
      yield buffer.subarray(0, size)
      size = 0
    }
    if (chunk.length > buffer.length) yield chunk
    else {
      buffer.set(chunk, size)
      size += chunk.length
    }
  }
  if (size > 0) yield buffer.subarray(0, size)
}

/** Joins small chunks into pieces that are worth a write, one piece at a time. Large chunks are passed on without a copy. */
export function* coalesced(chunks: readonly Uint8Array[]): Generator<Uint8Array, undefined> {
  const isShared = sizeOf(chunks) <= sharedBytesMax
  for (let from = 0; from < chunks.length; ) {
    let to = from
    let size = 0
    do size += (chunks[to++] as Uint8Array).length
    while (to < chunks.length && size + (chunks[to] as Uint8Array).length <= pieceBytes)
    if (to - from === 1) yield chunks[from] as Uint8Array
    else yield isShared ? joined(chunks, from, to) : Buffer.concat(chunks.slice(from, to))
    from = to
  }
}

function joined(chunks: readonly Uint8Array[], from: number, to: number): Uint8Array {
  let pieces = joinedPieces.get(chunks)
  if (!pieces) joinedPieces.set(chunks, (pieces = new Map()))
  let piece = pieces.get(from)?.deref()
  if (!piece) pieces.set(from, new WeakRef((piece = Buffer.concat(chunks.slice(from, to)))))
  return piece
}
