import { describe, expect, it, vi } from 'vitest'
import { cellOf, layoutOf } from '../cacher/cell.js'
import { commit, readLive, readObject } from './persistence.js'

const layout = layoutOf('Secret', 'v1')
const value = Buffer.from('{"kind":"Secret","apiVersion":"v1","metadata":{"name":"a"}}')

/** The store has revision 3 of the object. */
function target({ cachedRevision, result }) {
  const store = { get: vi.fn(async () => ({ revision: 3, value })), commit: async () => result }
  const cacher = { layout, get: () => cachedRevision && cellOf(layout, 'a', value, cachedRevision) }
  return { store, request: { served: { stored: { prefix: '/secrets/', cacher, store }, info: {} }, name: 'a', isAbandoned: () => false } }
}

describe('a read', () => {
  it.each([
    [2, undefined, '2', 0],
    [2, true, '3', 1],
    [undefined, undefined, '3', 1],
  ])('with the cache at %s and live=%s returns revision %s', async (cachedRevision, live, revision, reads) => {
    const { store, request } = target({ cachedRevision })
    expect((await readObject(request, live)).metadata.resourceVersion).toBe(revision)
    expect(store.get).toHaveBeenCalledTimes(reads)
  })

  it('returns a known snapshot itself only if it is current', async () => {
    const { request } = target({})
    const [current, stale] = ['3', '2'].map((resourceVersion) => ({ object: { metadata: { resourceVersion } } }))
    expect(await readLive(request, current)).toBe(current)
    expect(await readLive(request, stale)).toMatchObject({ object: { metadata: { resourceVersion: '3' } }, isLive: true })
  })
})

it.each([
  [true, undefined, true],
  [false, undefined, false],
  [false, {}, true],
])('after a commit with ok=%s and the mark %j, mayHaveWritten is %s', async (ok, marked, mayHaveWritten) => {
  const result = { ok }
  const progress = { mayHaveWritten: false, marked }
  await commit(target({ result }).request, { key: '/secrets/a', expect: 3 }, progress)
  expect(progress).toEqual({ mayHaveWritten, marked, conflict: ok ? undefined : result })
})
