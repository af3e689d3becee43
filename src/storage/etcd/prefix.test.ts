import { beforeEach, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { serveEtcd } from '../etcd-server/server.js'
import { openMemoryStore } from '../memory/memory.js'
import type { Store } from '../store.js'
import { openEtcdStore } from './etcd.js'
import { underPrefix } from './prefix.js'

const value = new Uint8Array([1])

let engine: Store
let store: Store
beforeEach(async () => {
  const clock = realClock()
  const port = await freePort()
  engine = openMemoryStore({ clock })
  const server = await serveEtcd({ engine, clock, address: { host: '127.0.0.1', port } })
  const etcd = openEtcdStore({ endpoints: [`http://127.0.0.1:${port}`], clock, logger: silentLogger })
  store = underPrefix(etcd, { from: '/registry/', to: '/one/' })
  return async () => {
    await store.close()
    await server.close()
    await engine.close()
  }
})

it('stores a key under the other prefix, and returns its entry or its absence with a conflict', async () => {
  const { revision } = await store.commit({ key: '/registry/a', expect: 'absent', value })
  expect(await engine.get('/one/a')).toMatchObject({ revision })
  const current = { key: '/registry/a', value, revision }
  expect(await store.commit({ key: '/registry/a', expect: revision + 1, value })).toMatchObject({ ok: false, current })
  expect(await store.commit({ key: '/registry/b', expect: revision, value })).toEqual({ ok: false, current: undefined, revision })
})

it('reports progress to the watches of the prefix in a request', async () => {
  const options = { from: (await store.revision()) + 1, signal: new AbortController().signal }
  const asked = store.watch('/registry/a/', options)[Symbol.asyncIterator]().next()
  const { revision } = await store.commit({ key: '/registry/c/1', expect: 'absent', value })
  const onProgress = vi.fn()
  void asked.then(onProgress)
  await vi.waitUntil(() => store.requestProgress('/registry/a/').then(() => onProgress.mock.calls.length > 0), { timeout: 15_000 })
  expect((await asked).value).toEqual({ revision, events: [] })
})
