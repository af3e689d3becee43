import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { realClock } from './real-clock.js'

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] })
})
afterEach(() => {
  vi.useRealTimers()
})

it('aligns periodic work on one host and staggers it across hosts', () => {
  const [one, same, other] = [realClock('cp-1'), realClock('cp-1'), realClock('cp-2')]
  const moments = (clock = one) =>
    [0, 130, 777].flatMap((atMs) => {
      vi.setSystemTime(1_700_000_000_000 + atMs)
      return [1_000, 2_345, 10_000].map((ms) => {
        const waitMs = clock.roughly(ms)
        expect(Math.abs(waitMs - ms)).toBeLessThanOrEqual(500)
        return (Date.now() + waitMs) % 1_000
      })
    })
  const [moment] = moments()
  expect(new Set([...moments(one), ...moments(same)])).toEqual(new Set([moment]))
  expect(new Set(moments(other)).size).toBe(1)
  expect(moments(other)).not.toContain(moment)
})

it('changes nothing about waits of less than a second', () => {
  expect(realClock().roughly(999)).toBe(999)
})
