/**
 * Reads results from Ginkgo's verbose output. Its JSON report would be simpler, but the crash of one test process loses the whole report.
 * Tests that were interrupted or that crashed have no result.
 */
import type { TestResult } from '../conformance/report.js'

const separator = /^-{30}$/m
/** The outcome and duration, and the title if the next line has one. */
const heading = /^[•S] (?:\[([A-Z]+)\] )?\[[\d.]+ seconds\]$(?:\n(.+))?/m
/** A title is the name, followed by any labels and then by any version constraint. */
const versionConstraint = / \[\w+: \[[^[]+\]\]$/
const labels = / \[[^[]+\]$/
/** Ginkgo inserts the step that failed into the name. */
const step = /\[(?:It|(?:Just)?(?:Before|After)(?:Each|All)|DeferCleanup(?: \(\w+\))?)\] ?/

export function resultsInLog(log: string): TestResult[] {
  return log.split(separator).flatMap((block) => {
    const match = heading.exec(block)
    if (!match) return []
    // A serial run prints the title when a test starts, and repeats it after the outcome only if the test did not pass.
    const [, state, title = /.+/.exec(block.slice(0, match.index))?.[0]] = match
    if (title === undefined || state === 'INTERRUPTED') return []
    const name = title.replace(versionConstraint, '').replace(labels, '').replace(step, '').trimEnd()
    if (state === undefined) return [{ name, outcome: 'passed', message: '' }]
    // The timeline has similar lines, which name only a location.
    const message = new RegExp(`^  \\[${state}\\] (?!in \\[)(.*)`, 'm').exec(block)?.[1] ?? ''
    return [{ name, outcome: state === 'SKIPPED' ? 'skipped' : 'failed', message }]
  })
}
