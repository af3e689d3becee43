/** Keeps a restored store from reusing revisions, which clients know as resourceVersions. */

const epochMs = Date.UTC(2025, 0, 1)
/** More than a store can write. The result stays a safe integer for 2,800 years. */
const revisionsPerMs = 100
/** The margin that is used when the clock is behind the revisions. */
const margin = 1_000_000_000

/**
 * Returns the revision that a restored store continues from. The revision that the store had reached is often lost with its data, and a
 * fixed margin would repeat when one snapshot is restored twice. So the result is derived from the time.
 */
export function restoredRevision(lastKnown: number, nowMs: number): number {
  const byTime = Math.floor(nowMs - epochMs) * revisionsPerMs
  return byTime > lastKnown ? byTime : lastKnown + margin
}
