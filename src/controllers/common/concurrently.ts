import { inParallel } from './parallel.js'

/** Runs `work` on every item, at most `limit` at once. Rejects with the first error, after all have been tried. */
export async function concurrently<T>(items: readonly T[], limit: number, work: (item: T) => Promise<void>): Promise<void> {
  const errors = await inParallel(items, limit, work)
  if (errors.length > 0) throw errors[0]
}
