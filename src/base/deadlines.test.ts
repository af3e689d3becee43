import { expect, it } from 'vitest'
import type { Clock } from './clock.js'
import { Deadlines } from './deadlines.js'
import { VirtualClock } from './virtual-clock.js'

it('each deadline fires on time unless it was canceled', async () => {
  const clock = new VirtualClock()
  const deadlines = new Deadlines(clock, 1_000)
  const startMs = clock.monotonic()
  const came: number[] = []
  const note = () => void came.push(clock.monotonic() - startMs)
  deadlines.add(note)()
  await clock.advance(300)
  deadlines.add(note)
  await clock.advance(300)
  deadlines.add(() => deadlines.add(note))
  await clock.advance(4_400)
  deadlines.add(note)
  await clock.advance(5_000)
  expect(came).toEqual([1_300, 2_600, 6_000])
})

it('after a suspension, requests get one more chance to finish', async () => {
  const clock = new VirtualClock()
  let suspendedMs = 0
  const deadlines = new Deadlines({ monotonic: () => clock.monotonic() + suspendedMs, timer: (ms, fn) => clock.timer(ms, fn) }, 1_000)
  const fired: string[] = []
  const finish = deadlines.add(() => fired.push('finished'))
  deadlines.add(() => fired.push('hung'))
  suspendedMs += 180_000
  await clock.advance(1_000)
  finish()
  suspendedMs += 180_000
  await clock.advance(2_000)
  expect(fired).toEqual(['hung'])
})

it('deadlines share one timer, which is released after close and the last cancel', () => {
  let timers = 0
  const timer: Clock['timer'] = () => {
    timers++
    return () => void timers--
  }
  const deadlines = new Deadlines({ monotonic: () => 0, timer }, 1_000)
  const cancels = Array.from({ length: 10 }, () => deadlines.add(() => undefined))
  deadlines.close()
  expect(timers).toBe(1)
  for (const cancel of cancels) cancel()
  expect(timers).toBe(0)
})
