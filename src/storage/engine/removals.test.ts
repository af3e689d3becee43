import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { Removals } from './removals.js'

const range = (from, to) => Array.from({ length: to - from }, (_, i) => from + i)

it('removes the records of overlapping compactions in order, one step at a time', async () => {
  const clock = new VirtualClock()
  const removed = []
  const removals = new Removals(clock, async (revisions) => {
    // The first step is the slowest, so a step that did not wait would overtake it.
    await clock.sleep(revisions[0] === 0 ? 500 : 10)
    removed.push(revisions)
  })
  void removals.add(range(0, 5_000).reverse())
  void removals.add(range(5_000, 10_000))
  const finished = removals.finished().then(() => removed.flat())
  await clock.advance(2_000)
  expect(await finished).toEqual(range(0, 10_000))
  expect(removed.map(({ length }) => length)).toEqual([4_000, 4_000, 2_000])
})

it('takes no more steps after it is stopped', async () => {
  const clock = new VirtualClock()
  let steps = 0
  const removals = new Removals(clock, async () => void steps++)
  await removals.add(range(0, 10_000))
  await removals.stop()
  await clock.advance(2_000)
  expect(steps).toBe(1)
})
