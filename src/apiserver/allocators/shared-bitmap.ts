import type { Store } from '../../storage/store.js'
import { decode, encode, type PortRange } from './port-bitmap.js'

export class PortUnavailable extends Error {
  override readonly name = 'PortUnavailable'
}

export interface SharedBitmap {
  /** Applies `change` to a copy of the allocated ports and commits it, retrying on conflicts. Returns the last result of `change`. */
  edit<T>(change: (ports: Set<number>) => T): Promise<T>
  /** Passes a fresh copy of the allocated ports to `read`, and discards any changes. */
  look<T>(read: (ports: Set<number>) => T): Promise<T>
}

const key = '/registry/ranges/servicenodeports'
const triesMax = 50

/**
 * Returns the stored port bitmap that all API servers share. This server's edits are serialized, and conflicts with other servers are
 * retried.
 */
export function sharedBitmap(store: Store, range: PortRange): SharedBitmap {
  let cached: { revision: number | 'absent'; ports: Set<number> } | undefined
  let queue: Promise<unknown> = Promise.resolve()

  const load = async () => {
    const entry = await store.get(key)
    cached = { revision: entry?.revision ?? 'absent', ports: decode(entry?.value) }
    return cached
  }
  const edit = <T>(change: (ports: Set<number>) => T): Promise<T> => {
    const run = async (): Promise<T> => {
      for (let tries = 0; tries < triesMax; tries++) {
        const fresh = cached === undefined
        const base = cached ?? (await load())
        const ports = new Set(base.ports)
        let result: T
        try {
          result = change(ports)
        } catch (error) {
          // Another server may have freed the port, so retry with a fresh bitmap before failing.
          if (fresh || !(error instanceof PortUnavailable)) throw error
          cached = undefined
          continue
        }
        if (ports.size === base.ports.size && [...ports].every((port) => base.ports.has(port))) {
          if (fresh) return result
          // Another server may have allocated the port that this edit releases.
          cached = undefined
          continue
        }
        const committed = await store.commit({ key, expect: base.revision, value: encode(ports, range) })
        if (committed.ok) {
          cached = { revision: committed.revision, ports }
          return result
        }
        cached = { revision: committed.current?.revision ?? 'absent', ports: decode(committed.current?.value) }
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
  return { edit, look: async (read) => read(new Set((await load()).ports)) }
}
