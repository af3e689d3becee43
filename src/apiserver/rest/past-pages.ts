/** Reads the pages of a list at a given revision. */
import { expired } from '../../api/status.js'
import { CompactedError, FutureRevisionError } from '../../storage/store.js'
import { tooLargeRevision } from '../cacher/cacher.js'
import { type Cell, cellOf } from '../cacher/cell.js'
import type { Filter } from '../cacher/filter.js'
import type { CachedPage } from '../cacher/snapshot.js'
import type { ServedResource } from '../registry/resource.js'
import { expiredToken, makeToken, type Position } from './continue-token.js'
import type { Page } from './page.js'

/** A page has a continue token if any object follows, even one that may not match. Only a list without selectors counts them. */
export function pageOfCells({ cells, following }: CachedPage, filter: Filter, revision: number): Page {
  const last = cells.at(-1)
  if (!last || following === 0) return { cells, revision }
  return { cells, revision, next: makeToken(revision, last.key), ...(filter.matches ? {} : { remaining: following }) }
}

export async function pastPage(served: ServedResource, filter: Filter, limit: number, position: Position): Promise<Page> {
  try {
    return (await cachedPage(served, filter, limit, position)) ?? (await storedPage(served, filter, limit, position))
  } catch (error) {
    const { revision = 0, after } = position
    if (error instanceof CompactedError)
      throw after === '' ? expired('The resourceVersion for the provided list is too old.') : expiredToken(after)
    if (error instanceof FutureRevisionError) throw tooLargeRevision(revision, error.currentRevision)
    throw error
  }
}

async function cachedPage(
  { stored }: ServedResource,
  filter: Filter,
  limit: number,
  { revision, after }: Position,
): Promise<Page | undefined> {
  if (revision === undefined) return undefined
  // A revision expires when the store compacts it, however long the cache could serve it. No object has the prefix as its key.
  await stored.store.get(stored.prefix, { at: revision })
  const found = stored.cacher.pageAt(revision, { filter, after, limit })
  return found && pageOfCells(found, filter, revision)
}

async function storedPage(served: ServedResource, filter: Filter, limit: number, { revision: asked, after }: Position): Promise<Page> {
  let revision = asked
  const { prefix, cacher, store } = served.stored
  const cells: Cell[] = []
  let from = after === '' ? undefined : prefix + after
  for (;;) {
    const wanted = Number.isFinite(limit) ? { limit: filter.matches ? Math.max(limit, 500) : limit - cells.length } : {}
    const found = await store.range(prefix + filter.prefix, {
      ...(revision === undefined ? {} : { at: revision }),
      ...(from ? { after: from } : {}),
      ...wanted,
    })
    revision ??= found.revision
    for (const [index, entry] of found.entries.entries()) {
      const cell = cellOf(cacher.layout, entry.key.slice(prefix.length), entry.value, entry.revision)
      from = entry.key
      if (filter.matches && !filter.matches(cell)) continue
      if (cells.push(cell) >= limit) return pageOfCells({ cells, following: found.count - index - 1 }, filter, revision)
    }
    if (!found.more) return { cells, revision }
  }
}
