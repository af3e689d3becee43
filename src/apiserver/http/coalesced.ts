/** Joins the many small chunks of a long response into pieces that are worth a write, one piece at a time. */
import { sizeOf } from '../handler.js'

type Chunks = readonly Uint8Array[]

/** The size of one write of a long response. It is also about what a stalled client keeps in memory. */
const pieceBytes = 512 * 1024
/** A busy server writes one piece in each turn of its event loop, so a very long response has larger pieces. */
const piecesMax = 128
const pieceBytesMax = 4 * 2 ** 20

/** Identical lists share their chunks. For each of them, this weakly holds the joined pieces by the index of their first chunk. */
const joinedPieces = new WeakMap<Chunks, Map<number, WeakRef<Uint8Array>>>()

/** Returns pieces that the caller may keep. Large chunks are passed on without a copy. */
export function coalesced(chunks: Chunks): Generator<Uint8Array, undefined> {
  return piecesOf(chunks, pieceBytes, (from, to) => Buffer.concat(chunks.slice(from, to)))
}

/**
 * Returns pieces that are valid only until the next one is requested.
 *
 * Only a full garbage collection frees a weakly held piece, and V8 starts one for every 64 MiB of buffers. A response therefore goes
 * through one buffer, unless it is a repeated one of moderate size.
 */
export function borrowedPieces(chunks: Chunks): Generator<Uint8Array, undefined> {
  const size = sizeOf(chunks)
  const shared = joinedPieces.get(chunks)
  if (shared) return piecesOf(chunks, pieceBytes, (from, to) => sharedPiece(shared, chunks, from, to))
  if (size <= piecesMax * pieceBytes) joinedPieces.set(chunks, new Map())
  const buffer = Buffer.allocUnsafe(Math.min(size, pieceBytesMax, Math.max(pieceBytes, Math.ceil(size / piecesMax))))
  return piecesOf(chunks, buffer.length, (from, to) => {
    let at = 0
    for (const chunk of chunks.slice(from, to)) {
      buffer.set(chunk, at)
      at += chunk.length
    }
    return buffer.subarray(0, at)
  })
}

function* piecesOf(chunks: Chunks, bytesMax: number, join: (from: number, to: number) => Uint8Array): Generator<Uint8Array, undefined> {
  for (let from = 0; from < chunks.length; ) {
    let to = from
    let size = 0
    do size += (chunks[to++] as Uint8Array).length
    while (to < chunks.length && size + (chunks[to] as Uint8Array).length <= bytesMax)
    yield to - from === 1 ? (chunks[from] as Uint8Array) : join(from, to)
    from = to
  }
}

function sharedPiece(pieces: Map<number, WeakRef<Uint8Array>>, chunks: Chunks, from: number, to: number): Uint8Array {
  let piece = pieces.get(from)?.deref()
  if (!piece) pieces.set(from, new WeakRef((piece = Buffer.concat(chunks.slice(from, to)))))
  return piece
}
