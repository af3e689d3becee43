import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { ConfigMap, Pod, Service } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { type Change, type CommitResult, StoreUnavailableError } from '../../storage/store.js'
import { FaultyStore } from '../testdata/faulty-store.js'

const clock = realClock()
const engine = openMemoryStore({ clock })
const link = new FaultyStore(engine)
const namespace = 'default'
let api: TestApiServer

beforeAll(async () => {
  api = await testApiServer(clock, { store: link.store })
})
afterAll(async () => {
  await api.stop()
  await engine.close()
})

/** Intercepts the next commit of an object. The store applies it, but the API server receives the result of `then`. */
function afterCommit(object: string, then: (change: Change, result: CommitResult) => Promise<CommitResult>) {
  link.onCommit = async (change) => {
    if (!change.key.endsWith(`/${object}`)) return engine.commit(change)
    link.onCommit = undefined
    return then(change, await engine.commit(change))
  }
}

const loseResponse = (name: string) =>
  afterCommit(`${namespace}/${name}`, () => Promise.reject(new StoreUnavailableError('the connection was lost', { unknownOutcome: true })))

describe('a write that the store applied without responding', () => {
  const maps = () => api.client.resource<ConfigMap>(resources.configMaps)
  const append = { type: 'json', body: [{ op: 'add', path: '/metadata/finalizers/-', value: 'example.com/b' }] } as const
  const writes: Record<string, (object: ConfigMap, name: string) => Promise<unknown>> = {
    update: (object) => maps().update({ ...object, data: { n: '1' } }),
    overwrite: (_, name) => maps().update({ metadata: { name, namespace }, data: { n: '1' } }),
    patch: (_, name) => maps().patch(namespace, name, append),
    delete: (_, name) => maps().delete(namespace, name),
  }

  it.each(Object.keys(writes))('gets 504 and is applied once: %s', async (name) => {
    const object = await maps().create({ metadata: { name, namespace, finalizers: name === 'patch' ? ['example.com/a'] : [] } })
    loseResponse(name)
    await expect(writes[name]?.(object, name)).rejects.toMatchObject({ code: 504 })
    expect((await engine.get(`/registry/configmaps/${namespace}/${name}`))?.version).toBe(name === 'delete' ? undefined : 2)
  })

  it('keeps the cluster IP of the Service that it created', async () => {
    const services = api.client.resource<Service>(resources.services)
    const create = (name: string) =>
      services.create({ metadata: { name, namespace }, spec: { clusterIP: '10.96.0.77', ports: [{ port: 80 }] } })
    loseResponse('first')
    await expect(create('first')).rejects.toMatchObject({ code: 504 })
    await expect(create('second')).rejects.toMatchObject({ code: 422 })
  })
})

it.each(['deletes', 'updates'])('completes the deletion of a pod that it has marked when another client %s the pod', async (name) => {
  await api.client.resource(resources.serviceAccounts).create({ metadata: { name, namespace } })
  const pods = api.client.resource<Pod>(resources.pods)
  const spec = { serviceAccountName: name, containers: [{ name: 'c', image: 'i' }] }
  const { resourceVersion } = (await pods.create({ metadata: { name, namespace }, spec })).metadata
  afterCommit(`pods/${namespace}/${name}`, async ({ key, value }, result) => {
    await engine.commit({ key, expect: 'any', value: name === 'updates' ? value : undefined })
    return result
  })
  await pods.delete(namespace, name, { preconditions: { resourceVersion } })
  await expect(pods.get(namespace, name)).rejects.toMatchObject({ code: 404 })
})

it('does not invite a client to resend a write that timed out', async () => {
  afterCommit(`${namespace}/slow`, () => new Promise(() => undefined))
  const { status, headers } = await api.transport.request({
    method: 'POST',
    path: `/api/v1/namespaces/${namespace}/configmaps?timeout=50ms`,
    headers: { 'content-type': 'application/json' },
    body: new TextEncoder().encode(JSON.stringify({ metadata: { name: 'slow' } })),
  })
  expect([status, headers['retry-after']]).toEqual([504, undefined])
})
