import { expect, test } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { HealthWatch } from './health.js'

test('polls quickly when the network first fails, and slows down if it stays unready', async () => {
  const clock = new VirtualClock()
  let hasNetwork = false
  let asked = 0
  const client = {
    async status() {
      asked++
      const conditions = [
        { type: 'RuntimeReady', status: true },
        { type: 'NetworkReady', status: hasNetwork },
      ]
      return { conditions, runtimeHandlers: [], features: {} }
    },
  }
  const health = new HealthWatch({ client, clock, relistedMs: () => clock.now(), onChange: () => undefined })
  const askedIn = async (ms: number) => {
    const before = asked
    await clock.advance(ms)
    return asked - before
  }
  await health.run()
  expect(await askedIn(2_000)).toBe(10)
  expect(health.now().network).toContain('NetworkReady=false')
  await clock.advance(60_000)
  expect(await askedIn(60_000)).toBe(12)
  hasNetwork = true
  await clock.advance(5_000)
  expect(health.now()).toEqual({ runtime: [], network: undefined })
  expect(await askedIn(60_000)).toBe(12)
  hasNetwork = false
  await clock.advance(5_000)
  hasNetwork = true
  await clock.advance(200)
  expect(health.now().network).toBeUndefined()
  health.stop()
})
