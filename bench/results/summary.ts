/** Summarizes a run of several benchmarks. */
import { missedStatus, skippedStatus } from './format.js'

export interface Outcome {
  readonly name: string
  /** The benchmark's exit status, or null if a signal ended it. */
  readonly status: number | null
  readonly seconds: number
  readonly isPublished: boolean
}

const verdicts = new Map<number | null, string>([
  [0, 'passed'],
  [skippedStatus, 'skipped'],
  [missedStatus, 'FAILED: missed a requirement'],
])

/** Returns a line for each benchmark, and whether any failed. A skipped benchmark does not fail the run. */
export function summarize(outcomes: readonly Outcome[]): { lines: string[]; hasFailed: boolean } {
  const lines = outcomes.map(({ name, status, seconds, isPublished }) => {
    const verdict = verdicts.get(status) ?? 'FAILED: did not finish'
    return `${name.padEnd(16)}${(seconds / 60).toFixed(1).padStart(5)} min  ${verdict}, ${isPublished ? 'published' : 'not published'}`
  })
  return { lines, hasFailed: outcomes.some(({ status }) => status !== 0 && status !== skippedStatus) }
}
