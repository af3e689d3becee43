import { beforeEach, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { resources } from '../../client/resources.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { Store } from '../../storage/store.js'

const secrets = '/api/v1/namespaces/default/secrets'
const pods = '/api/v1/namespaces/default/pods'
const podSpec = { nodeName: 'node', containers: [{ name: 'app', image: 'app' }] }

let api: TestApiServer
let store: Store
beforeEach(async () => {
  const clock = realClock()
  store = openMemoryStore({ clock })
  api = await testApiServer(clock, { store })
  await send('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } })
  return () => api.stop()
})

async function send(method, path: string, body?: object) {
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' }
  const response = await api.transport.request({ method, path, headers, ...(body ? { body: Buffer.from(JSON.stringify(body)) } : {}) })
  return JSON.parse(Buffer.from(response.body).toString())
}

/** Lets another writer go between the commit that marks an object and the one that removes it. */
function beforeRemoval(write: (key: string) => Promise<unknown>): void {
  const commit = store.commit.bind(store)
  const spy = vi.spyOn(store, 'commit').mockImplementation(async (change) => {
    if (change.value === undefined) {
      spy.mockRestore()
      await write(change.key)
    }
    return commit(change)
  })
}

it('returns a Status for an object that is gone, and the object while a finalizer holds it', async () => {
  await send('POST', secrets, { metadata: { name: 'free' } })
  await send('POST', secrets, { metadata: { name: 'held', finalizers: ['example.com/hold'] } })
  expect(await send('DELETE', `${secrets}/free`)).toMatchObject({ kind: 'Status', status: 'Success' })
  expect(await send('DELETE', `${secrets}/held`)).toMatchObject({ kind: 'Secret', metadata: { deletionTimestamp: expect.any(String) } })
})

it('does not reject a precondition because the cache is stale', async () => {
  await send('POST', secrets, { metadata: { name: 'a' } })
  const { cacher } = api.server.resources.find(resources.secrets).stored
  await cacher.fresh()
  const stale = cacher.get('default/a')
  const { metadata } = await send('PATCH', `${secrets}/a`, { data: { key: '' } })
  vi.spyOn(cacher, 'get').mockReturnValue(stale)
  expect(await send('DELETE', `${secrets}/a`, { preconditions: { resourceVersion: '1' } })).toMatchObject({ code: 409 })
  const preconditions = { resourceVersion: metadata.resourceVersion }
  expect(await send('DELETE', `${secrets}/a`, { preconditions })).toMatchObject({ status: 'Success' })
})

it('removes a pod that changed after this request had marked it, whatever the precondition', async () => {
  const { metadata } = await send('POST', pods, { metadata: { name: 'a' }, spec: podSpec })
  beforeRemoval(async (key) => store.commit({ key, expect: 'any', value: (await store.get(key)).value }))
  const options = { gracePeriodSeconds: 0, preconditions: { resourceVersion: metadata.resourceVersion } }
  expect(await send('DELETE', `${pods}/a`, options)).toMatchObject({ kind: 'Pod' })
  expect(await send('GET', `${pods}/a`)).toMatchObject({ code: 404 })
})

it('spares a new pod that has taken the name of the one that this request marked', async () => {
  const { metadata } = await send('POST', pods, { metadata: { name: 'a' }, spec: podSpec })
  beforeRemoval(async (key) => {
    await store.commit({ key, expect: 'any' })
    await send('POST', pods, { metadata: { name: 'a' }, spec: podSpec })
  })
  expect(await send('DELETE', `${pods}/a`, { gracePeriodSeconds: 0 })).toMatchObject({ metadata: { uid: metadata.uid } })
  const successor = await send('GET', `${pods}/a`)
  expect([successor.kind, successor.metadata.uid === metadata.uid, successor.metadata.deletionTimestamp]).toEqual(['Pod', false, undefined])
})

it('removes nothing if the object changed before this request could mark it', async () => {
  const { metadata } = await send('POST', pods, { metadata: { name: 'a' }, spec: podSpec })
  const commit = store.commit.bind(store)
  vi.spyOn(store, 'commit').mockImplementationOnce(async (change) => {
    await commit({ key: change.key, expect: 'any', value: (await store.get(change.key)).value })
    return commit(change)
  })
  const options = { gracePeriodSeconds: 0, preconditions: { resourceVersion: metadata.resourceVersion } }
  expect(await send('DELETE', `${pods}/a`, options)).toMatchObject({ code: 409 })
  expect((await send('GET', `${pods}/a`)).metadata.deletionTimestamp).toBeUndefined()
})
