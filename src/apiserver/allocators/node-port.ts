import type { Random } from '../../base/random.js'
import type { Store } from '../../storage/store.js'
import type { PortRange } from './port-bitmap.js'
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
 * servers. The range limits only new allocations: a port outside it stays allocated until it is released.
 */
export function nodePortAllocator(store: Store, options: PortRange & { readonly random: Random }): NodePortAllocator {
  const { first, last, random } = options
  const bitmap = sharedBitmap(store, options)

  const pick = (taken: Set<number>): number => {
    const port = freePort(taken, options, random)
    if (port === undefined) throw new PortUnavailable('range is full')
    taken.add(port)
    return port
  }
  const takeAll = (ports: readonly number[], reserve: boolean) => (taken: Set<number>) => {
    for (const port of ports) {
      const isOutside = port < first || port > last
      // As upstream, a dry run does not check the range.
      if (isOutside && !reserve) continue
      if (isOutside) throw new PortUnavailable(`provided port is not in the valid range. The range of valid ports is ${first}-${last}`)
      if (taken.has(port)) throw new PortUnavailable('provided port is already allocated')
      taken.add(port)
    }
  }
  return {
    first,
    last,
    next: () => bitmap.edit(pick),
    take: (ports, reserve) => (reserve ? bitmap.edit(takeAll(ports, true)) : bitmap.look(takeAll(ports, false))),
    release: (ports) =>
      bitmap.edit((taken) => {
        for (const port of ports) taken.delete(port)
      }),
    repair: (keep) =>
      bitmap.edit((taken) => {
        const wanted = keep(taken)
        const freed = [...taken].filter((port) => !wanted.has(port))
        const added = [...wanted].filter((port) => !taken.has(port))
        for (const port of freed) taken.delete(port)
        for (const port of added) taken.add(port)
        return { freed, added }
      }),
  }
}

/** Returns a random free port, and uses the static band only if the rest is full (KEP-3668). */
function freePort(taken: ReadonlySet<number>, { first, last }: PortRange, random: Random): number | undefined {
  const size = last - first + 1
  const band = size <= 16 ? 0 : Math.min(Math.max(16, Math.floor(size / 32)), 128)
  for (const [from, count] of [
    [band, size - band],
    [0, band],
  ] as const) {
    const start = Math.floor(random.next() * count)
    for (let at = 0; at < count; at++) {
      const port = first + from + ((start + at) % count)
      if (!taken.has(port)) return port
    }
  }
  return undefined
}
