import type { Cell } from './cell.js'
import type { CacheEvent } from './events.js'
import type { Filter } from './filter.js'
import type { SortedCells } from './sorted-cells.js'

/** One page of a list from the cache. */
export interface CachedPage {
  readonly cells: readonly Cell[]
  /** The number of objects under the filter's prefix that follow a full page, whether or not they match. It is 0 after a shorter page. */
  readonly following: number
}

export interface PageRequest {
  readonly filter: Filter
  /** The key of the previous page's last object, or an empty string. */
  readonly after: string
  readonly limit: number
}

/**
 * Returns a page of the state before `undone`, which are the latest events in their order. Its cost depends on the page and on those
 * events, but not on the size of the cache.
 */
export function pageBefore(cells: SortedCells, undone: readonly CacheEvent[], { filter, after, limit }: PageRequest): CachedPage {
  const { prefix, matches } = filter
  const former = formerCells(undone.filter(({ key }) => key > after && key.startsWith(prefix)))
  const isUnchangedMatch = (cell: Cell): boolean => !former.has(cell.key) && (!matches || matches(cell))
  const page = cells.select(former.size > 0 ? { ...filter, matches: isUnchangedMatch } : filter, after, limit)
  const restored = [...former.values()].filter((cell): cell is Cell => cell !== undefined && (!matches || matches(cell)))
  const merged = restored.length > 0 ? [...page, ...restored].sort(byKey).slice(0, limit) : page
  const last = merged[limit - 1]
  if (!last) return { cells: merged, following: 0 }
  let following = cells.count({ prefix, after: last.key })
  for (const [key, cell] of former) if (key > last.key) following += Number(cell !== undefined) - Number(cells.get(key) !== undefined)
  return { cells: merged, following }
}

/** Returns the cell that each key had before its first event. It is undefined if the object did not exist. */
function formerCells(events: readonly CacheEvent[]): Map<string, Cell | undefined> {
  return new Map(events.toReversed().map(({ key, old }) => [key, old]))
}

const byKey = (a: Cell, b: Cell): number => (a.key < b.key ? -1 : 1)
