/** Finds the word that a misspelled word was meant to be. */

/**
 * Returns the number of insertions, deletions, replacements and swaps of neighbors that turn one string into the other.
 * With a `swapCost` of 2, this is the Levenshtein distance.
 */
export function editDistance(a: string, b: string, { swapCost = 1 }: { readonly swapCost?: 1 | 2 } = {}): number {
  let beforeLast: readonly number[] = []
  let last = Array.from({ length: b.length + 1 }, (_, at) => at)
  for (let i = 1; i <= a.length; i++) {
    const row = [i]
    for (let j = 1; j <= b.length; j++) {
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      const swapped = isSwap ? (beforeLast[j - 2] ?? 0) + swapCost : Number.POSITIVE_INFINITY
      row.push(Math.min((last[j] ?? 0) + 1, (row[j - 1] ?? 0) + 1, (last[j - 1] ?? 0) + Number(a[i - 1] !== b[j - 1]), swapped))
    }
    beforeLast = last
    last = row
  }
  return last[b.length] ?? 0
}

/** Returns whether two words differ by exactly one slip of the hand. */
export const isSlip = (a: string, b: string): boolean => Math.abs(a.length - b.length) <= 1 && editDistance(a, b) === 1

/** Returns whether a name is nearly that of a variable, as "DB_HOTS" and "db.host" are for "DB_HOST". */
export const isNearVariable = (name: string, variable: string): boolean =>
  isSlip(name, variable) || name.toUpperCase().replace(/[.-]/g, '_') === variable

/** Returns the most similar candidate, or undefined if each differs in more than three characters or in more than a third of them. */
export function nearestWord(word: string, candidates: readonly string[]): string | undefined {
  const distanceMax = Math.min(3, word.length / 3)
  return candidates
    .filter((candidate) => Math.abs(candidate.length - word.length) <= distanceMax)
    .map((candidate) => ({ candidate, distance: editDistance(word, candidate) }))
    .filter(({ distance }) => distance <= distanceMax)
    .sort((a, b) => a.distance - b.distance)[0]?.candidate
}

/** Returns whether a text such as "ORDERS_SERVICE_ADDR" or "ordersApi" spells a name such as "orders" or "shop-orders-svc". */
export function spells(text: string, name: string): boolean {
  const stemOf = (word: string): string =>
    word
      .toLowerCase()
      .replace(/[^a-z\d]/g, '')
      .replace(/s?(?:service|svc|api)?(?:addr|address|host|ur[li]|endpoint)?$/, '')
  return stemOf(text) !== '' && [name, name.slice(name.indexOf('-') + 1)].map(stemOf).includes(stemOf(text))
}
