import { beforeEach, expect, it, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { layoutOf } from '../cacher/cell.js'
import { readAfterConflict, readForFirstAttempt } from './retries.js'
import { WriteQueues } from './write-queues.js'

const entryAt = (revision: number) => ({ revision, value: Buffer.from('{"kind":"Secret","apiVersion":"v1","metadata":{"name":"a"}}') })
const revisionOf = (snapshot) => snapshot?.object.metadata.resourceVersion
const conflict = { conflict: { current: entryAt(2) } }

let deps: { clock: VirtualClock; queues: WriteQueues }
let stored: object
beforeEach(() => {
  const clock = new VirtualClock()
  deps = { clock, queues: new WriteQueues(clock) }
  const cacher = { started: true, layout: layoutOf('Secret', 'v1'), get: () => undefined }
  stored = { prefix: '/secrets/', cacher, store: { get: async () => entryAt(3) } }
})

function write(fields = {}) {
  return { served: { stored, info: {} }, name: 'a', isAbandoned: () => false, pacer: { measure: vi.fn() }, ...fields }
}

it('retries on the object from the conflict, and from the store if a webhook must convert it', async () => {
  expect(revisionOf(await readAfterConflict(deps, write({ isConditional: true }), conflict, 1))).toBe('2')
  Object.assign(stored, { webhook: {} })
  expect(revisionOf(await readAfterConflict(deps, write({ isConditional: true }), conflict, 1))).toBe('3')
})

it('pauses after 50 attempts, and then reads from the store', async () => {
  const request = write()
  expect(revisionOf(await readAfterConflict(deps, request, conflict, 50))).toBe('2')
  const read = vi.fn()
  void readAfterConflict(deps, request, conflict, 51).then(read)
  await deps.clock.advance(19)
  expect(read).not.toHaveBeenCalled()
  await deps.clock.advance(1)
  expect(revisionOf(read.mock.calls[0][0])).toBe('3')
})

it('queues a new write behind one that has lost a race, unless it has a resourceVersion', async () => {
  const loser = write()
  await readAfterConflict(deps, loser, conflict, 1)
  const read = vi.fn()
  void Promise.resolve(readForFirstAttempt(deps, write())).then(read)
  expect(revisionOf(await readForFirstAttempt(deps, write({ isConditional: true })))).toBe('3')
  await deps.clock.advance(1)
  expect(read).not.toHaveBeenCalled()
  deps.queues.leave(loser)
  await deps.clock.advance(1)
  expect(revisionOf(read.mock.calls[0][0])).toBe('3')
})
