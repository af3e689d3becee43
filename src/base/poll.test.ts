import { expect, test } from 'vitest'
import { poll, pollUntil, retry } from './poll.js'
import { VirtualClock } from './virtual-clock.js'

test.each([
  { name: 'stops at the first accepted result', wanted: 2, callsMin: 1, calls: 2 },
  { name: 'checks once more at the deadline', wanted: 99, callsMin: 1, calls: 4 },
  { name: 'makes the minimum number of checks after the deadline', wanted: 99, callsMin: 6, calls: 6 },
])('$name', async ({ wanted, callsMin, calls }) => {
  const clock = new VirtualClock()
  let count = 0
  const last = poll(
    { clock, timeoutMs: 300, intervalMs: 100, callsMin },
    () => ++count,
    (value) => value === wanted,
  )
  await clock.advance(1_000)
  expect(await last).toBe(calls)
})

test('an abort interrupts a check that hangs', async () => {
  const stop = new AbortController()
  const polling = pollUntil(
    { clock: new VirtualClock(), timeoutMs: 300, intervalMs: 100, signal: stop.signal },
    () => new Promise(() => {}),
  )
  stop.abort(new Error('stopped'))
  await expect(polling).rejects.toThrow('stopped')
})

test.each([
  { name: 'returns the first success', failures: 2, isTransient: true, outcome: 'done' },
  { name: 'throws the last error at the deadline', failures: 99, isTransient: true, outcome: 'Error: 4' },
  { name: 'throws a permanent error immediately', failures: 2, isTransient: false, outcome: 'Error: 1' },
])('retry $name', async ({ failures, isTransient, outcome }) => {
  const clock = new VirtualClock()
  let calls = 0
  const act = () => (++calls > failures ? Promise.resolve('done') : Promise.reject(new Error(String(calls))))
  const result = retry({ clock, timeoutMs: 300, intervalMs: 100 }, act, () => isTransient).catch(String)
  await clock.advance(1_000)
  expect(await result).toBe(outcome)
})
