import type { ServedResource } from '../registry/resource.js'

interface Shared {
  readonly key: string
  readonly chunks: WeakRef<Uint8Array[]>
}

/** Weakly holds the latest list response of each resource. */
const lists = new WeakMap<ServedResource, Shared>()

/** Returns the cached response for a key. Concurrent identical lists share one, because lists are large and clients can be slow. */
export function sharedList(served: ServedResource, key: string): Uint8Array[] | undefined {
  const known = lists.get(served)
  return known?.key === key ? known.chunks.deref() : undefined
}

export function shareList(served: ServedResource, key: string, chunks: Uint8Array[]): Uint8Array[] {
  lists.set(served, { key, chunks: new WeakRef(chunks) })
  return chunks
}
