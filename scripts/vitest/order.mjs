// Orders test files by their recorded times, so that the cores stay busy and no long file runs alone at the end.

/** @typedef {import('../suites/records.mjs').Times} Times */

/** A file below this number of busy cores mostly waits, for example for a Lease to expire. */
const waitingLoad = 0.5

/** @type {(times: Times) => boolean} */
const isWaiting = ({ wall, cpu }) => cpu < wall * waitingLoad

/**
 * Returns the files in the order in which to start them. It plays the run in advance: a free worker takes the longest file that remains,
 * but prefers a busy file if all others wait, and a waiting file if all others are busy.
 * @template {Times} T
 * @param {readonly T[]} files
 * @param {number} workers
 * @returns {T[]}
 */
export function balancedOrder(files, workers) {
  const remaining = files.toSorted((a, b) => b.wall - a.wall)
  /** @type {{ file: T, end: number }[]} */
  const running = []
  const ordered = []
  while (remaining.length > 0) {
    const now = running.length < workers ? 0 : running.sort((a, b) => a.end - b.end).shift().end
    const complement = remaining.findIndex((each) => running.every(({ file }) => isWaiting(file) !== isWaiting(each)))
    const [file] = remaining.splice(Math.max(complement, 0), 1)
    running.push({ file, end: now + file.wall })
    ordered.push(file)
  }
  return ordered
}
