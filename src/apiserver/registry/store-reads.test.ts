/** Tests that writes save reads from the store, and that a stale watch cache never decides a response. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { Secret } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { Store } from '../../storage/store.js'
import { FaultyStore } from '../testdata/faulty-store.js'
import type { Cacher } from '../cacher/cacher.js'

const clock = realClock()
const range = (length: number): number[] => Array.from({ length }, (_, at) => at)
const isOfTest = (key: string): boolean => key.startsWith('/registry/secrets/default/')

/** Starts an API server that counts its calls for Secrets, and whose events can be held back. */
async function start(shared: Store = openMemoryStore({ clock })) {
  const { store: direct } = new FaultyStore(shared)
  const calls = { reads: 0, creates: 0, commits: 0 }
  let held: Promise<void> | undefined
  const store: Store = {
    ...direct,
    get(key, options) {
      if (isOfTest(key)) calls.reads++
      return direct.get(key, options)
    },
    async commit(change) {
      if (isOfTest(change.key)) calls[change.expect === 'absent' ? 'creates' : 'commits']++
      await nextTurn()
      return direct.commit(change)
    },
    async *watch(prefix, options) {
      for await (const batch of direct.watch(prefix, options)) {
        await held
        yield batch
      }
    },
  }
  const { server, transport, stop } = await testApiServer(clock, { store })
  onTestFinished(stop)
  const cacher = server.resources.find(resources.secrets)?.stored.cacher as Cacher
  const apply = async (name: string, fields: object, query = '') => {
    const { status, body } = await transport.request({
      method: 'PATCH',
      path: `/api/v1/namespaces/default/secrets/${name}?fieldManager=test${query}`,
      headers: { 'content-type': 'application/apply-patch+yaml' },
      body: Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, ...fields })),
    })
    return { status, object: JSON.parse(Buffer.from(body).toString()) as Secret }
  }
  /** Brings the cache up to date, and then keeps all events from it. */
  const freezeCache = async (): Promise<void> => {
    await cacher.fresh()
    held = new Promise((resolve) => onTestFinished(() => resolve()))
    Object.assign(calls, { reads: 0, creates: 0, commits: 0 })
  }
  return { shared, calls, cacher, apply, freezeCache }
}

describe('without a watch cache', () => {
  it('reads an object only once for a no-op or an error', async () => {
    const { calls, cacher, apply } = await start()
    await apply('a', { immutable: true })
    calls.reads = 0
    expect((await apply('a', { immutable: true })).status).toBe(200)
    expect((await apply('a', { immutable: false })).status).toBe(422)
    expect([cacher.started, calls.reads]).toEqual([false, 2])
  })

  it('starts the cache after many reads', async () => {
    const { calls, cacher, apply } = await start()
    for (const at of range(60)) expect((await apply('a', { data: { at: btoa(`${at}`) } })).status).toBeLessThan(300)
    expect(cacher.started).toBe(true)
    expect(calls.reads).toBeLessThan(20)
  })

  it('waits for more reads before it loads a large collection', async () => {
    const other = await start()
    for (const at of range(100)) await other.apply(`a${at}`, {})
    const { cacher, apply } = await start(other.shared)
    for (const at of range(31)) await apply('a0', { data: { at: btoa(`${at}`) } })
    expect(cacher.started).toBe(false)
    await apply('a0', {})
    expect(cacher.started).toBe(true)
  })
})

describe('with a stale watch cache', () => {
  it.each([
    ['an apply', () => ({ data: { key: btoa('new') } }), ''],
    ['a dry run', () => ({ data: { key: btoa('new') } }), '&dryRun=All'],
    [
      'an apply that could not create it',
      ({ metadata: { name, uid } }: Secret) => ({ metadata: { name, uid }, data: { key: btoa('new') } }),
      '',
    ],
  ])('updates an object that another server created with %s', async (_, fieldsFor, query) => {
    const other = await start()
    const { calls, apply, freezeCache } = await start(other.shared)
    await freezeCache()
    const { object: created } = await other.apply('a', { data: { key: btoa('old') } })
    const { status, object } = await apply('a', fieldsFor(created), query)
    expect([status, object.metadata.uid, object.data]).toEqual([200, created.metadata.uid, { key: btoa('new') }])
    expect(calls.creates).toBe(0)
  })

  it('repeats an update on the object from the failed commit', async () => {
    const { calls, apply, freezeCache } = await start()
    await apply('a', {})
    await freezeCache()
    await apply('a', { data: { key: btoa('1') } })
    expect((await apply('a', { data: { key: btoa('2') } })).object.data).toEqual({ key: btoa('2') })
    expect(calls).toEqual({ reads: 0, creates: 0, commits: 3 })
  })

  it('writes a change that looks like a no-op', async () => {
    const { apply, freezeCache } = await start()
    await apply('a', { data: { key: btoa('cached') } })
    await freezeCache()
    const { object: newer } = await apply('a', { data: { key: btoa('newer') } })
    const { object } = await apply('a', { data: { key: btoa('cached') } })
    expect(Number(object.metadata.resourceVersion)).toBeGreaterThan(Number(newer.metadata.resourceVersion))
  })
})

describe('with concurrent writes', () => {
  it('reads the object for only a few of them', async () => {
    const { calls, apply, freezeCache } = await start()
    await apply('a', {})
    await freezeCache()
    await Promise.all(range(50).map((at) => apply('a', { data: { key: btoa(`${at}`) } })))
    expect(calls.reads).toBeGreaterThan(0)
    expect(calls.reads).toBeLessThan(20)
  })

  it('confirms all no-ops with few reads', async () => {
    const { calls, apply, freezeCache } = await start()
    await apply('a', {})
    await freezeCache()
    const results = await Promise.all(range(50).map(() => apply('a', { data: { key: '' } })))
    expect(new Set(results.map(({ object }) => object.metadata.resourceVersion)).size).toBe(1)
    expect(calls.reads).toBeLessThan(10)
  })
})
