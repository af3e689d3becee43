import { afterEach, expect, it, vi } from 'vitest'
import { isComplete, type Sample, secondsWithout, standing } from '../../../bench/outages/rule.js'
import { selection } from '../../../bench/settings.js'

const samples = (count: number, reads: number | null, writes: number | null): Sample[] =>
  Array.from({ length: count }, () => ({ sentAtMs: 0, reads, writes }))
const served = (count: number): Sample[] => samples(count, 0, 0)
const failed = (count: number): Sample[] => samples(count, null, null)

afterEach(() => vi.unstubAllEnvs())

it('adds up separate failures, and counts reads apart from writes', () => {
  const all = [...failed(5), ...served(9), ...samples(2, 4, null), ...failed(1)]

  expect([secondsWithout('reads', all), secondsWithout('writes', all)]).toEqual([1.2, 1.6])
})

it.each([
  ['continues until its minimum time', served(49), true, false],
  ['ends at its minimum time', served(50), true, true],
  ['continues after a recent failed read', [...samples(40, null, 4), ...served(24)], true, false],
  ['continues after a recent failed write', [...samples(40, 4, null), ...served(24)], true, false],
  ['ends five seconds after the last failure', [...failed(40), ...served(25)], true, true],
  ['continues while requests fail', failed(299), true, false],
  ['ends after a minute of failures', failed(300), true, true],
  ['of all nodes ends although requests fail', failed(50), false, true],
])('a fault %s', (_, observed, isFailover, expected) => {
  expect(isComplete(observed, 10_000, isFailover)).toBe(expected)
})

it.each([
  [[0], [0], 'Level'],
  [[3.2], [2.8], 'Level'],
  [[2.8], [3.2], 'Level'],
  [[3.4], [2.8], 'Behind'],
  [[2.8], [3.4], 'Ahead'],
  [[0, 4, 4], [9, 3, 3], 'Behind'],
])('%j seconds against %j is %s', (seconds, peer, expected) => {
  expect(standing(seconds, peer)).toBe(expected)
})

it.each([
  ['', [1, 2, 3]],
  ['c a', [1, 3]],
])('SCENARIO=%j selects %j', (words, expected) => {
  vi.stubEnv('SCENARIO', words)

  expect(selection('SCENARIO', { a: 1, b: 2, c: 3 })).toEqual(expected)
})

it('rejects an unknown scenario, and lists the known ones', () => {
  vi.stubEnv('SCENARIO', 'a x')

  expect(() => selection('SCENARIO', { a: 1, b: 2 })).toThrow('unknown name "x". Choose from: a, b.')
})
