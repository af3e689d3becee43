/** Chooses the benchmarks of a run from the words in BENCH. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'

/** The benchmarks that guard a release. `lab` is first, because its hosts would use the code caches that the others leave. */
const defaults = ['lab', 'up', 'up-stacked', 'idle', 'envtest', 'one-process', 'api-server', 'scale', 'large-writes', 'burst']

/** The benchmarks that also measure the previous release. */
export const releaseComparisons: readonly string[] = ['lab', 'up', 'up-stacked', 'idle', 'envtest', 'api-server', 'scale', 'waits']

/** Returns the rounds of a benchmark without ROUNDS. Starts are short and noisy, so they get enough rounds to show a change of 10%. */
export function defaultRounds(name: string): number {
  // Its one round takes a quarter of an hour.
  if (name === 'rehearse-comparison') return 1
  return ['up', 'up-stacked'].includes(name) ? 20 : 3
}

/** Returns the names of the benchmarks in the order in which they run. Throws if a word is unknown. */
export function selectBenchmarks(root: string, words: readonly string[]): string[] {
  const known = readdirSync(join(root, 'bench')).flatMap((file) => /^(.+)\.bench\.ts$/.exec(file)?.[1] ?? [])
  const aliases = new Map([
    ['default', defaults],
    ['all', known],
  ])
  const names = words.length === 0 ? defaults : words.flatMap((word) => aliases.get(word) ?? word)
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`Unknown benchmark "${unknown}". Choose from: default, all, ${known.join(', ')}.`)
  return [...new Set([...defaults, ...known])].filter((name) => names.includes(name))
}
