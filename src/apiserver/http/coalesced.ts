/** Joins the many small chunks of a long response into pieces that are worth a write, one piece at a time. */

type Chunks = readonly Uint8Array[]

/** The size of one write of a long response. It is also about what a stalled client keeps in memory. */
const pieceBytes = 512 * 1024
/** A busy server writes one piece in each turn of its event loop, so a very long response has larger pieces. */
const piecesMax = 128
const pieceBytesMax = 4 * 2 ** 20

/** Returns pieces that the caller may keep. Large chunks are passed on without a copy. */
export function coalesced(chunks: Chunks): Generator<Uint8Array, undefined> {
  return piecesOf(chunks, pieceBytes, (from, to) => Buffer.concat(chunks.slice(from, to)))
}

/**
 * The buffer of the last response that has been written. V8 runs a full garbage collection for every 64 MiB of new buffers, which would
 * cost a busy server more than its lists do. An idle server loses the buffer in its next collection.
 */
let spare: WeakRef<Buffer> | undefined

/** Returns a buffer for `piecesIn`, in which to join a response of this size. */
export function borrowBuffer(responseBytes: number): Buffer {
  const length = Math.min(pieceBytesMax, Math.max(pieceBytes, Math.ceil(responseBytes / piecesMax)))
  const buffer = spare?.deref()
  if (!buffer || buffer.length < Math.min(length, responseBytes)) return Buffer.allocUnsafe(Math.min(length, responseBytes))
  spare = undefined
  return buffer
}

/** Call this only when no write refers to the buffer anymore. */
export function returnBuffer(buffer: Buffer): void {
  spare = new WeakRef(buffer)
}

/** Returns pieces that are joined in the buffer, and therefore valid only until the next one is requested. */
export function piecesIn(buffer: Uint8Array, chunks: Chunks): Generator<Uint8Array, undefined> {
  return piecesOf(chunks, buffer.length, (from, to) => {
    let at = 0
    for (const chunk of chunks.slice(from, to)) {
      buffer.set(chunk, at)
      at += chunk.length
    }
    return buffer.subarray(0, at)
  })
}

/** Returns the chunks in batches of about `bytesMax` bytes. */
export function* batchesOf(chunks: Chunks, bytesMax: number): Generator<Chunks, undefined> {
  for (const [from, to] of runsOf(chunks, bytesMax)) yield chunks.slice(from, to)
}

/** Returns the bounds of runs of chunks. A run has at most `bytesMax` bytes, unless it is one larger chunk. */
function* runsOf(chunks: Chunks, bytesMax: number): Generator<[from: number, to: number], undefined> {
  for (let from = 0; from < chunks.length; ) {
    let to = from
    let size = 0
    do size += (chunks[to++] as Uint8Array).length
    while (to < chunks.length && size + (chunks[to] as Uint8Array).length <= bytesMax)
    yield [from, to]
    from = to
  }
}

function* piecesOf(chunks: Chunks, bytesMax: number, join: (from: number, to: number) => Uint8Array): Generator<Uint8Array, undefined> {
  for (const [from, to] of runsOf(chunks, bytesMax)) yield to - from === 1 ? (chunks[from] as Uint8Array) : join(from, to)
}
