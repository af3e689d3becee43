/** Parses integers like Go's strconv.ParseInt. A JavaScript number would lose precision above 2^53. */
const wholeNumber = /^[+-]?\d+$/

/** Returns undefined if the string is not an integer or needs more than 64 bits. */
export function parseInt64(text: string): bigint | undefined {
  if (!wholeNumber.test(text)) return undefined
  const value = BigInt(text.replace('+', ''))
  return BigInt.asIntN(64, value) === value ? value : undefined
}

/** A comparator for Array.prototype.sort. */
export const compareInt64 = (a: bigint, b: bigint): number => (a < b ? -1 : a > b ? 1 : 0)
