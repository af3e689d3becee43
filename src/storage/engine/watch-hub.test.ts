import fc from 'fast-check'
import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { openMemoryStore } from '../memory/memory.js'
import { inRange, type KeyRange } from './key-bytes.js'
import { type Subscription, WatchHub } from './watch-hub.js'

const key = fc.string({ unit: fc.constantFrom('/', '.', 'a'), maxLength: 4 })
const range = fc.record({ start: key, end: fc.option(key, { nil: undefined }) })

it('notifies each subscription of exactly the keys in its range, whenever it was created', () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(key, range), { minLength: 30 }), (steps) => {
      const hub = new WatchHub({ visibleRevision: () => 0, compactedRevision: () => 0, read: () => undefined })
      const ranges = new Map<Subscription, KeyRange>()
      for (const step of steps) {
        if (typeof step !== 'string') {
          ranges.set(hub.subscribe({ ...step, byteKeys: true }, 1), step)
          continue
        }
        hub.publish([{ revision: 1, events: [{ type: 'delete', key: step, revision: 1 }] }])
        const reported = [...ranges.keys()].map((subscription) => subscription.take().length === 1)
        expect(reported).toEqual([...ranges.values()].map((each) => inRange(each, step)))
      }
    }),
  )
})

it.each([
  ['is up to date', 2, 1],
  ['reads history', 1, 1],
  ['drops its buffer', 2, 10_001],
])('reports progress, but never behind an earlier event, to a subscription that %s', async (_, from, length) => {
  const store = openMemoryStore({ clock: new VirtualClock() })
  const subscription = store.subscribe('/', from)
  await store.requestProgress()
  await Promise.all(Array.from({ length }, () => store.commit({ key: '/a', expect: 'any', value: new Uint8Array(1) })))
  const batches = []
  while (subscription.readable) batches.push(...subscription.take())
  expect(batches.at(-1)).toEqual({ revision: 1 + length, events: [] })
  await store.close()
})

it('reports progress only to the watches of the prefix in a request', async () => {
  const store = openMemoryStore({ clock: new VirtualClock() })
  const options = { from: (await store.revision()) + 1, signal: new AbortController().signal }
  const [asked, other] = ['/a/', '/b/'].map((prefix) => store.watch(prefix, options)[Symbol.asyncIterator]().next())
  const first = await store.commit({ key: '/c/1', expect: 'absent', value: new Uint8Array(1) })
  await store.requestProgress('/a/')
  expect([first.ok, (await asked).value]).toEqual([true, { revision: first.revision, events: [] }])
  const second = await store.commit({ key: '/b/1', expect: 'absent', value: new Uint8Array(1) })
  expect((await other).value).toMatchObject({ revision: second.revision, events: { length: 1 } })
  await store.close()
})
