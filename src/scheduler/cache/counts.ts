/** Pod counts by slot. Slots past the end of the array have a count of 0. */
export interface Counts {
  counts: Int32Array
}

/** The maximum number of counters of one kind. The least recently used one is evicted. */
export const countersMax = 512

export function bump(of: Counts, slot: number, by: number): void {
  if (slot >= of.counts.length) {
    const wider = new Int32Array(Math.max(64, 2 * (slot + 1)))
    wider.set(of.counts)
    of.counts = wider
  }
  of.counts[slot] = (of.counts[slot] as number) + by
}
