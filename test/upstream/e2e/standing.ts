/** Decides where each test stands, from its latest result and the ledger. */
import { describeFailure, groupOf, type TestResult } from '../conformance/report.js'
import type { Ledger } from './ledger.js'

type Results = ReadonlyMap<string, TestResult>

const standings = ['passed', 'failed', 'not run', 'cannot run here', 'skipped on kind too'] as const
type Standing = (typeof standings)[number]

/** A test that skips itself for a reason that the ledger does not list counts as failed. */
function standingOf(name: string, results: Results, ledger: Ledger): Standing {
  const result = results.get(name)
  if (result?.outcome === 'passed') return 'passed'
  if (result?.outcome === 'skipped' && ledger.skippedOnKind.some((pattern) => pattern.test(result.message))) return 'skipped on kind too'
  if (ledger.cannotRun.some(({ tests }) => tests.test(name))) return 'cannot run here'
  return result ? 'failed' : 'not run'
}

/** Reports whether a test does not need to run again. */
export function isSettled(name: string, results: Results, ledger: Ledger): boolean {
  const standing = standingOf(name, results, ledger)
  return standing !== 'failed' && standing !== 'not run'
}

/** Lists the failures, and then counts the tests of each SIG. */
export function summary(names: readonly string[], results: Results, ledger: Ledger): string {
  const withStanding = (some: readonly string[], standing: Standing) =>
    some.filter((name) => standingOf(name, results, ledger) === standing)
  const count = (some: readonly string[]) => standings.map((standing) => `${withStanding(some, standing).length} ${standing}`).join(', ')
  const failures = withStanding(names, 'failed').flatMap((name) => results.get(name) ?? [])
  const groups = [...new Set(names.map(groupOf))].sort()
  return [
    ...failures.map(describeFailure),
    ...groups.map((group) => `${group}: ${count(names.filter((name) => groupOf(name) === group))}`),
    count(names),
  ].join('\n')
}
