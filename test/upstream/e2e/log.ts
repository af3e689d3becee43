/**
 * Reads results from Ginkgo's verbose output. Its JSON report would be simpler, but the crash of one test process loses the whole report.
 * Tests that were interrupted or that crashed have no result.
 */
import type { TestResult } from '../conformance/report.js'

const separator = /^-{30}$/m
/** The outcome and duration, and on the next line the name followed by any labels. */
const heading = /^[•S] (?:\[([A-Z]+)\] )?\[[\d.]+ seconds\]\n(.+?)(?: \[[^[]+\])?$/m
/** Ginkgo inserts the step that failed into the name. */
const step = /\[(?:It|(?:Just)?(?:Before|After)(?:Each|All)|DeferCleanup(?: \(\w+\))?)\] ?/

export function resultsInLog(log: string): TestResult[] {
  return log.split(separator).flatMap((block) => {
    const [, state, title] = heading.exec(block) ?? []
    if (title === undefined || state === 'INTERRUPTED') return []
    const name = title.replace(step, '').trimEnd()
    if (state === undefined) return [{ name, outcome: 'passed', message: '' }]
    // The timeline has similar lines, which name only a location.
    const message = new RegExp(`^  \\[${state}\\] (?!in \\[)(.*)`, 'm').exec(block)?.[1] ?? ''
    return [{ name, outcome: state === 'SKIPPED' ? 'skipped' : 'failed', message }]
  })
}
