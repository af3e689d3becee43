import type { Store } from '../../storage/store.js'
import { decode, encode, sameBits } from './port-bitmap.js'

export class PortUnavailable extends Error {
  override readonly name = 'PortUnavailable'
}

export interface SharedBitmap {
  /** Applies `change` to a copy of the bitmap and commits it, retrying on conflicts. Returns the last result of `change`. */
  edit<T>(change: (bits: Uint8Array) => T): Promise<T>
  /** Passes a fresh copy of the stored bitmap to `read`, and discards any changes. */
  look<T>(read: (bits: Uint8Array) => T): Promise<T>
}

const key = '/registry/ranges/servicenodeports'
const triesMax = 50

/**
 * Returns the stored port bitmap that all API servers share. This server's edits are serialized, and conflicts with other servers are
 * retried.
 */
export function sharedBitmap(store: Store, range: { readonly first: number; readonly last: number }): SharedBitmap {
  const size = range.last - range.first + 1
  let cached: { revision: number | 'absent'; bits: Uint8Array } | undefined
  let queue: Promise<unknown> = Promise.resolve()

  const load = async () => {
    const entry = await store.get(key)
    cached = { revision: entry?.revision ?? 'absent', bits: decode(entry?.value, size) }
    return cached
  }
  const edit = <T>(change: (bits: Uint8Array) => T): Promise<T> => {
    const run = async (): Promise<T> => {
      for (let tries = 0; tries < triesMax; tries++) {
        const fresh = cached === undefined
        const base = cached ?? (await load())
        const bits = base.bits.slice()
        let result: T
        try {
          result = change(bits)
        } catch (error) {
          // Another server may have freed the port, so retry with a fresh bitmap before failing.
          if (fresh || !(error instanceof PortUnavailable)) throw error
          cached = undefined
          continue
        }
        if (sameBits(bits, base.bits)) return result
        const committed = await store.commit({ key, expect: base.revision, value: encode(bits, range) })
        if (committed.ok) {
          cached = { revision: committed.revision, bits }
          return result
        }
        cached = { revision: committed.current?.revision ?? 'absent', bits: decode(committed.current?.value, size) }
      }
      throw new PortUnavailable('too many API servers are allocating node ports concurrently')
    }
    const result = queue.then(run, run)
    queue = result.catch(() => {
      // A stale cache may have caused the error.
      cached = undefined
    })
    return result
  }
  return { edit, look: async (read) => read((await load()).bits.slice()) }
}
