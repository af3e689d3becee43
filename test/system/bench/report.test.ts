import { expect, it } from 'vitest'
import { report } from '../../../bench/report.js'

const rows = { rate: ['creates', '/s'], time: ['start', 's'] } as const
const release = [{ rate: 100, time: 10 }]

it.each([
  [{ rate: 91, time: 10.9 }, []],
  [{ rate: 89, time: 5 }, ['creates']],
  [{ rate: 200, time: 11.1 }, ['start']],
])('counts %o as these losses of more than a tenth: %o', (figures, losses) => {
  expect(report(rows, { Quorate: [figures], release, upstream: [] }).losses).toEqual(losses)
})

it('compares medians, and fails only against the release', () => {
  const Quorate = [1, 50, 60].map((rate) => ({ rate, time: 5 }))
  const { lines, losses } = report(rows, { Quorate, release: [], upstream: release })
  expect(lines).toEqual([expect.stringMatching(/^creates +50 \/s +upstream +100 +ratio +0.50$/), expect.stringMatching(/ratio +2.00$/)])
  expect(losses).toEqual([])
})
