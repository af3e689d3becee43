import { afterEach, expect, test, vi } from 'vitest'
import { poll } from './poll.js'
import { progressLimit } from './progress-limit.js'
import { delayScale, scaled, scaledDuration, timeoutScaleEnvironment, timeoutScaleVariable } from './timeout-scale.js'
import { VirtualClock } from './virtual-clock.js'

afterEach(() => void vi.unstubAllEnvs())

test.each([
  { value: '', limit: 5, duration: '4m', election: 1 },
  { value: '1.5', limit: 8, duration: '6m0s', election: 2 },
  { value: '30', limit: 150, duration: '2h0m0s', election: 10 },
])('applies the scale $value', ({ value, limit, duration, election }) => {
  vi.stubEnv(timeoutScaleVariable, value)
  expect([scaled(5), scaledDuration('4m'), delayScale()]).toEqual([limit, duration, election])
  expect(timeoutScaleEnvironment()).toEqual(value ? { QUORATE_TIMEOUT_SCALE: value } : {})
})

test.each(['0', '0.5', '-2', '10x', 'Infinity', '0x10', ' ', '501'])('rejects the scale "%s"', (value) => {
  vi.stubEnv(timeoutScaleVariable, value)
  expect(() => scaled(1)).toThrow(`invalid QUORATE_TIMEOUT_SCALE: "${value}" is not a number from 1 to 500`)
})

test('polling lasts longer at the same interval', async () => {
  vi.stubEnv(timeoutScaleVariable, '10')
  const clock = new VirtualClock()
  const start = clock.monotonic()
  const last = poll(
    { clock, timeoutMs: 300, intervalMs: 100 },
    () => clock.monotonic() - start,
    () => false,
  )
  await clock.advance(10_000)
  expect(await last).toBe(3_000)
})

test('only a new step restarts a progress limit, and none does after it has ended', async () => {
  vi.stubEnv(timeoutScaleVariable, '10')
  const clock = new VirtualClock()
  const onTimeout = vi.fn()
  const limit = progressLimit(clock, 100, onTimeout)
  for (const step of ['a', 'b', 'a']) {
    await clock.advance(900)
    limit.reached(step)
  }
  expect(onTimeout).not.toHaveBeenCalled()
  await clock.advance(100)
  expect(onTimeout).toHaveBeenCalledOnce()
  const canceled = progressLimit(clock, 100, onTimeout)
  canceled.cancel()
  for (const each of [limit, canceled]) each.reached('c')
  await clock.advance(5_000)
  expect(onTimeout).toHaveBeenCalledOnce()
})
