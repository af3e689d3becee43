import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { missedStatus, skippedStatus } from '../../../bench/results/format.js'
import { summarize } from '../../../bench/results/summary.js'
import { releaseComparisons, selectBenchmarks } from '../../../bench/selection.js'
import { root } from '../../docs/pages.js'

it('runs the benchmarks that the manual lists, and the long ones only on request', () => {
  const page = readFileSync(join(root, 'docs/internals/benchmarks.md'), 'utf8')
  const listed = (row: RegExp): string[] => (page.match(row) ?? []).flatMap((line) => line.match(/(?<=`)[a-z-]+(?=`)/g) ?? [])
  const all = listed(/^\| `.*\| \d+( each)? \|/gm)
  const [first, last] = listed(/^By default, the benchmarks from .*/gm)
  expect(selectBenchmarks(root, []).sort()).toEqual(all.slice(all.indexOf(first), all.indexOf(last) + 1).sort())
  expect(selectBenchmarks(root, ['all']).sort()).toEqual(all.toSorted())
  expect([...releaseComparisons].sort()).toEqual(listed(/^\| `.*(A loss|than the release) \|/gm).sort())
})

it('runs each named benchmark once, and the lab first', () => {
  expect(selectBenchmarks(root, ['dns', 'dns', 'lab'])).toEqual(['lab', 'dns'])
  expect(selectBenchmarks(root, ['dns', 'default'])).toEqual([...selectBenchmarks(root, []), 'dns'])
})

it('rejects an unknown name', () => {
  expect(() => selectBenchmarks(root, ['up', 'lap'])).toThrow(/Unknown benchmark "lap".* lab,/)
})

it.each([
  [0, 'passed', false],
  [skippedStatus, 'skipped', false],
  [missedStatus, 'FAILED: missed a requirement', true],
  [1, 'FAILED: did not finish', true],
  [null, 'FAILED: did not finish', true],
])('summarizes the status %s as "%s"', (status, verdict, hasFailed) => {
  const summary = summarize([
    { name: 'lab', status, seconds: 90, isPublished: false },
    { name: 'up', status: 0, seconds: 6, isPublished: true },
  ])
  expect(summary).toEqual({
    lines: [`lab               1.5 min  ${verdict}, not published`, 'up                0.1 min  passed, published'],
    hasFailed,
  })
})
