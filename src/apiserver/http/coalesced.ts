/** The size of one write of a long response. It is also about what a stalled client keeps in memory. */
const pieceBytes = 512 * 1024

/** Weakly caches joined pieces by the index of their first chunk, because identical list responses share their chunks. */
const joinedPieces = new WeakMap<readonly Uint8Array[], Map<number, WeakRef<Uint8Array>>>()

/** Joins small chunks into pieces that are worth a write, one piece at a time. Large chunks are passed on without a copy. */
export function* coalesced(chunks: readonly Uint8Array[]): Generator<Uint8Array, undefined> {
  for (let from = 0; from < chunks.length; ) {
    let to = from
    let size = 0
    do size += (chunks[to++] as Uint8Array).length
    while (to < chunks.length && size + (chunks[to] as Uint8Array).length <= pieceBytes)
    yield to - from === 1 ? (chunks[from] as Uint8Array) : joined(chunks, from, to)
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
