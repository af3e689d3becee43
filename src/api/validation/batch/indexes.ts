/** Parses the index sets of Jobs, such as "1,3-5" (KEP-2214). */

/** Returns the number of indexes, or undefined unless they are ascending, distinct and less than `completions`. */
export function countIndexes(text: string, completions: number): number | undefined {
  if (text === '') return 0
  let last = -1
  let count = 0
  for (const part of text.split(',')) {
    const match = /^(\d+)(?:-(\d+))?$/.exec(part)
    if (!match) return undefined
    const first = Number(match[1])
    const end = match[2] === undefined ? first : Number(match[2])
    if (first <= last || (match[2] !== undefined && end <= first) || end >= completions) return undefined
    count += end - first + 1
    last = end
  }
  return count
}

/** Returns whether two index sets overlap. Malformed parts are ignored. */
export function indexesOverlap(a: string, b: string): boolean {
  const [left, right] = [intervals(a), intervals(b)]
  let i = 0
  let j = 0
  while (i < left.length && j < right.length) {
    const [[from, to], [start, end]] = [left[i] ?? [0, -1], right[j] ?? [0, -1]]
    if (from <= end && start <= to) return true
    if (from <= start) i++
    else j++
  }
  return false
}

function intervals(text: string): (readonly [first: number, last: number])[] {
  return text.split(',').flatMap((part) => {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(part) ?? []
    return first === undefined ? [] : [[Number(first), Number(last)] as const]
  })
}
