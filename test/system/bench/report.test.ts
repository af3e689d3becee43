import { expect, it } from 'vitest'
import { changeOf } from '../../../bench/change.js'
import { report } from '../../../bench/report.js'

const rows = { rate: ['creates', '/s'], time: ['start', 's'] } as const
const release = [{ rate: 100, time: 10 }]

it.each([
  [{ rate: 91, time: 10.9 }, []],
  [{ rate: 89, time: 5 }, ['creates']],
  [{ rate: 200, time: 11.1 }, ['start']],
])('counts %o as these losses of more than a tenth: %o', (figures, losses) => {
  expect(report(rows, { Quorate: [figures, figures], release: [...release, ...release], upstream: [] }).losses).toEqual(losses)
})

it('finds no loss in a single round, which has no spread', () => {
  expect(report(rows, { Quorate: [{ rate: 1, time: 100 }], release, upstream: [] }).losses).toEqual([])
})

it.each([
  ['creates', 'rate', [50, 60, 73], false],
  ['creates', 'rate', [50, 60, 71], true],
  ['start', 'time', [200, 131, 150], false],
  ['start', 'time', [200, 133, 150], true],
] as const)('counts only a loss beyond the spread of both sides: %s with the %s %j', (name, key, values, isLoss) => {
  const rounds = (each: readonly number[]) => each.map((value) => ({ rate: 100, time: 100, [key]: value }))
  expect(report(rows, { Quorate: rounds(values), release: rounds([100, 120, 80]), upstream: [] }).losses).toEqual(isLoss ? [name] : [])
})

// The tables of the sign test have these ranks for a confidence of 95%.
it.each([
  [5, undefined],
  [6, { low: 1, high: 6 }],
  [10, { low: 2, high: 9 }],
  [20, { low: 6, high: 15 }],
])('bounds the change in %i pairs by the ranks %o', (length, bounds) => {
  expect(changeOf(Array.from({ length }, (_, at) => length - at))).toEqual(bounds && { ...bounds, median: expect.any(Number) })
})

it.each([
  { factor: 1.1, fasterRounds: 5, losses: ['start'] },
  { factor: 1.1, fasterRounds: 6, losses: [] },
  { factor: 1.04, fasterRounds: 0, losses: [] },
])('finds $losses in 20 rounds that take $factor times as long, except $fasterRounds', ({ factor, fasterRounds, losses }) => {
  // The host becomes three times slower during the run.
  const earlier = Array.from({ length: 20 }, (_, at) => ({ rate: 100, time: 10 + at }))
  const Quorate = earlier.map(({ rate, time }, at) => ({ rate, time: time * (at < fasterRounds ? 0.9 : factor) }))
  expect(report(rows, { Quorate, release: earlier, upstream: [] }).losses).toEqual(losses)
})

it("prints the release's ratio to upstream", () => {
  const { lines } = report(rows, { Quorate: [{ rate: 200, time: 5 }], release, upstream: [{ rate: 25, time: 30 }] })
  expect(lines.map((line) => line.replace(/ +/g, ' '))).toEqual([
    'creates 200 /s release 100 ratio 2.00 upstream 25 ratio 8.00 release against upstream 4.00',
    'start 5 s release 10 ratio 2.00 upstream 30 ratio 6.00 release against upstream 3.00',
  ])
})

it('compares medians, and fails only against the release', () => {
  const Quorate = [1, 50, 60].map((rate) => ({ rate, time: 5 }))
  const { lines, losses } = report(rows, { Quorate, release: [], upstream: release })
  expect(lines).toEqual([expect.stringMatching(/^creates +50 \/s +upstream +100 +ratio +0.50$/), expect.stringMatching(/ratio +2.00$/)])
  expect(losses).toEqual([])
})
