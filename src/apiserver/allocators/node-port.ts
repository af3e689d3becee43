import type { Random } from '../../base/random.js'
import type { Store } from '../../storage/store.js'
import { getBit, setBit } from './port-bitmap.js'
import { PortUnavailable, sharedBitmap } from './shared-bitmap.js'

export { PortUnavailable }

export interface NodePortAllocator {
  readonly first: number
  readonly last: number
  /** Allocates a free port. */
  next(): Promise<number>
  /** Allocates all of the ports or none, and throws PortUnavailable on failure. A dry run (`reserve: false`) only checks them. */
  take(ports: readonly number[], reserve: boolean): Promise<void>
  release(ports: readonly number[]): Promise<void>
  /** Replaces the allocated set with `keep(current)`, for the repair loop. Returns the freed and the added ports. */
  repair(keep: (taken: ReadonlySet<number>) => ReadonlySet<number>): Promise<{ freed: number[]; added: number[] }>
}

/**
 * Allocates node ports, including health check node ports, from a stored bitmap. Compare-and-swap makes this safe with concurrent API
 * servers.
 */
export function nodePortAllocator(
  store: Store,
  options: { readonly first: number; readonly last: number; readonly random: Random },
): NodePortAllocator {
  const { first, last, random } = options
  const size = last - first + 1
  const bitmap = sharedBitmap(store, options)

  const pick = (bits: Uint8Array): number => {
    const index = freeIndex(bits, size, random)
    if (index === undefined) throw new PortUnavailable('range is full')
    setBit(bits, index, true)
    return first + index
  }
  const takeAll = (ports: readonly number[], reserve: boolean) => (bits: Uint8Array) => {
    for (const port of ports) {
      const isOutside = port < first || port > last
      // As upstream, a dry run does not check the range.
      if (isOutside && !reserve) continue
      if (isOutside) throw new PortUnavailable(`provided port is not in the valid range. The range of valid ports is ${first}-${last}`)
      if (getBit(bits, port - first)) throw new PortUnavailable('provided port is already allocated')
      setBit(bits, port - first, true)
    }
  }
  return {
    first,
    last,
    next: () => bitmap.edit(pick),
    take: (ports, reserve) => (reserve ? bitmap.edit(takeAll(ports, true)) : bitmap.look(takeAll(ports, false))),
    release: (ports) =>
      bitmap.edit((bits) => {
        for (const port of ports) if (port >= first && port <= last) setBit(bits, port - first, false)
      }),
    repair: (keep) =>
      bitmap.edit((bits) => {
        const taken = new Set<number>()
        for (let index = 0; index < size; index++) if (getBit(bits, index)) taken.add(first + index)
        const wanted = keep(taken)
        for (let index = 0; index < size; index++) setBit(bits, index, wanted.has(first + index))
        return {
          freed: [...taken].filter((port) => !wanted.has(port)),
          added: [...wanted].filter((port) => port >= first && port <= last && !taken.has(port)),
        }
      }),
  }
}

/** Returns a random free index, and uses the static band only if the rest is full (KEP-3668). */
function freeIndex(bits: Uint8Array, size: number, random: Random): number | undefined {
  const band = size <= 16 ? 0 : Math.min(Math.max(16, Math.floor(size / 32)), 128)
  for (const [from, count] of [
    [band, size - band],
    [0, band],
  ] as const) {
    const start = Math.floor(random.next() * count)
    for (let at = 0; at < count; at++) {
      const index = from + ((start + at) % count)
      if (!getBit(bits, index)) return index
    }
  }
  return undefined
}
