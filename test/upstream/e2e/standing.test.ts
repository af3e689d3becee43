import { expect, it } from 'vitest'
import type { TestResult } from '../conformance/report.js'
import { isSettled, summary } from './standing.js'

const ledger = { skippedOnKind: [/^Only on GCE/], cannotRun: [{ tests: /NFS/, reason: 'The kernel has no NFS client.' }] }
const finished: TestResult[] = [
  { name: '[sig-node] starts', outcome: 'passed', message: '' },
  { name: '[sig-node] stops', outcome: 'failed', message: 'no pod came' },
  { name: '[sig-node] resizes', outcome: 'skipped', message: 'the feature is off' },
  { name: '[sig-storage] attaches', outcome: 'skipped', message: 'Only on GCE' },
]
const results = new Map(finished.map((result) => [result.name, result]))
const names = [...results.keys(), '[sig-storage] mounts NFS', '[sig-storage] expands']

it('runs the tests again that failed, have no result, or skipped themselves for an unlisted reason', () => {
  expect(names.filter((name) => !isSettled(name, results, ledger))).toEqual([
    '[sig-node] stops',
    '[sig-node] resizes',
    '[sig-storage] expands',
  ])
})

it('lists the failures and counts each SIG', () => {
  expect(summary(names, results, ledger)).toBe(`FAILED [sig-node] stops
    no pod came
SKIPPED [sig-node] resizes
    the feature is off
sig-node: 1 passed, 2 failed, 0 not run, 0 cannot run here, 0 skipped on kind too
sig-storage: 0 passed, 0 failed, 1 not run, 1 cannot run here, 1 skipped on kind too
1 passed, 2 failed, 1 not run, 1 cannot run here, 1 skipped on kind too`)
})
