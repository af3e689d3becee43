import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { compactPeriodically } from './periodic-compaction.js'

function started(durableRevision) {
  const steps = []
  const engine = {
    durableRevision,
    compactedRevision: 0,
    async compact(revision) {
      steps.push(revision)
      engine.compactedRevision = revision
    },
  }
  const clock = new VirtualClock()
  return { steps, clock, stop: compactPeriodically(engine, clock, 300_000) }
}

it('compacts a long history in steps, with pauses between them', async () => {
  const { steps, clock } = started(20_000)
  await clock.advance(300_100)
  expect(steps).toEqual([8_000])
  await clock.advance(600_000)
  expect(steps).toEqual([8_000, 16_000, 20_000])
})

it('passes the gap that a restore left in a limited number of steps', async () => {
  const { steps, clock } = started(1e9)
  await clock.advance(400_000)
  expect([steps.length, steps.at(-1)]).toEqual([200, 1e9])
})

it('takes no more steps after it is stopped', async () => {
  const { steps, clock, stop } = started(20_000)
  await clock.advance(300_100)
  stop()
  await clock.advance(600_000)
  expect(steps).toEqual([8_000])
})
