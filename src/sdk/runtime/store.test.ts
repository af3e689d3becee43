import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { CompactedError } from '../../storage/store.js'
import { TestStore } from './store.js'

const minuteMs = 60_000

function setUp() {
  const clock = new VirtualClock()
  const store = new TestStore(clock, undefined)
  return { clock, store, write: async () => (await store.commit({ key: '/a', value: new Uint8Array(100), expect: 'any' })).revision }
}

it('keeps at most ten minutes of history while it is written to, without a timer', async () => {
  const { clock, store, write } = setUp()
  for (let minute = 0; minute < 60; minute++) {
    await write()
    await clock.advance(minuteMs)
  }
  expect(await store.sizeBytes()).toBe(11 * 100)
  expect(clock.nextDue()).toBeUndefined()
})

it.each([0, 4])('serves a revision for five to ten minutes after it was replaced in minute %i', async (minute) => {
  const { clock, store, write } = setUp()
  await clock.advance(minute * minuteMs)
  const at = await write()
  await write()
  await clock.advance(5 * minuteMs)
  expect((await store.range('/', { at })).count).toBe(1)
  await clock.advance(5 * minuteMs)
  await expect(store.range('/', { at })).rejects.toThrow(CompactedError)
})

it('catches up after an idle period, and keeps the current revision', async () => {
  const { clock, store, write } = setUp()
  const [old, current] = [await write(), await write()]
  await clock.advance(60 * minuteMs)
  await expect(store.range('/', { at: old })).rejects.toThrow(CompactedError)
  await clock.advance(60 * minuteMs)
  expect((await store.range('/', { at: current })).count).toBe(1)
})
