import type { Cell } from '../cacher/cell.js'

/** A list, or one page of it. */
export interface Page {
  readonly cells: readonly Cell[]
  readonly revision: number
  readonly next?: string
  readonly remaining?: number
  /** The shard selector that the objects match. */
  readonly shard?: string | undefined
}

/** The revision of objects that are not stored. Real revisions start at 1. */
export const noRevision = 0

/** Returns a list's metadata. As upstream, a custom resource list always has `continue`, even if it is empty. */
export function listMetadata({ revision, next, remaining, shard }: Page, isCustom: boolean): Record<string, unknown> {
  const position = isCustom ? { continue: next ?? '' } : next ? { continue: next } : {}
  const version = revision === noRevision ? {} : { resourceVersion: String(revision) }
  return {
    ...version,
    ...position,
    ...(remaining ? { remainingItemCount: remaining } : {}),
    ...(shard ? { shardInfo: { selector: shard } } : {}),
  }
}
