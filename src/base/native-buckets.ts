/**
 * The exponential buckets of a Prometheus native histogram, with the settings of Kubernetes (KEP-5808). Histograms measure durations and
 * sizes, so there are no negative buckets, and a negative value counts as zero.
 */

/** The default of Prometheus' client libraries. */
export const zeroThreshold = 2 ** -128
const bucketsMax = 160

export class NativeBuckets {
  /** Each doubling of the value spans 2^schema buckets. 3 is the coarsest schema whose bounds grow by less than 10%. */
  schema = 3
  zeroCount = 0
  #perDoubling = 2 ** this.schema
  #counts = new Map<number, number>()

  observe(value: number): void {
    if (!(value > zeroThreshold)) return void this.zeroCount++
    const index = Math.ceil(Math.log2(Math.min(value, Number.MAX_VALUE)) * this.#perDoubling)
    this.#counts.set(index, (this.#counts.get(index) ?? 0) + 1)
    while (this.#counts.size > bucketsMax) this.#mergeNeighbors()
  }

  /** Returns the populated buckets in ascending order. A bucket's upper bound is 2^(index / 2^schema). */
  populated(): [index: number, count: number][] {
    return [...this.#counts].sort(([a], [b]) => a - b)
  }

  #mergeNeighbors(): void {
    const merged = new Map<number, number>()
    for (const [index, count] of this.#counts) {
      const wider = Math.ceil(index / 2)
      merged.set(wider, (merged.get(wider) ?? 0) + count)
    }
    this.#counts = merged
    this.#perDoubling = 2 ** --this.schema
  }
}
