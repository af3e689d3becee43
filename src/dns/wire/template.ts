/** The encoded form of an answer's records. writer.ts patches a copy of it for each response. */
export interface Template {
  /** The question that the template was built for. */
  readonly question: { readonly key: string; readonly type: number; readonly class: number; readonly end: number }
  /** The suffix of the question that records point into. The template fits any question with this suffix and the same length. */
  readonly shared: string
  /** The encoded message, with a zero ID and flags and no OPT record. */
  readonly bytes: Buffer
  /** Where each record ends, in the order of the sections. */
  readonly ends: readonly number[]
  /** The offset of each record's TTL. */
  readonly ttls: readonly number[]
  /** The number of encoded records in each of the three sections. */
  readonly counts: readonly [number, number, number]
  /** True if some records exceeded the maximum message size. */
  readonly cut: boolean
  /** A run of equally sized address records that no pointer refers to, so they can be shuffled in place. */
  readonly addresses: { readonly start: number; readonly size: number; readonly count: number } | undefined
}
