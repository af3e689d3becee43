import { expect, it } from 'vitest'
import { defaultTimes } from './testdata/default-times.js'
import { timesOf } from './times.js'

it.each([1, 5])('the default flags give the documented times, multiplied by %i', (factor) => {
  const derived = { freshMs: 1_500, responseMs: 250, refreshMs: 2_000, reconnectMs: 4_000, lifetimeMs: 8_000, trustMs: 60_000 }
  const expected = Object.entries({ ...defaultTimes, ...derived }).map(([name, ms]) => [name, ms * factor])
  expect(timesOf(defaultTimes, factor)).toEqual(Object.fromEntries(expected))
})

it('a renewal stays fresh for two retry periods, however short the Lease is', () => {
  expect(timesOf({ ...defaultTimes, retryPeriodMs: 2_000 }).freshMs).toBe(4_000)
})
