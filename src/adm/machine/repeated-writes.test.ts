import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { ConnectionError, type TransportRequest } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { ensureObjects } from '../objects/ensure.js'
import { createToken, deleteToken, listTokens } from '../tokens/tokens.js'
import { responseOfEarlierAttempt, withFixedName } from './repeated-writes.js'
import { transportWithRetries } from './retries.js'

const namespace = 'kube-system'
const settings = (data: Record<string, string>) => ({ kind: 'ConfigMap', metadata: { namespace, name: 'settings' }, data })
const token = { token: 'abcdef.0123456789abcdef', ttl: '1h', usages: [], groups: [] }

const requestOf = (method: string, path: string, object?: unknown) => ({ method, path, body: Buffer.from(JSON.stringify(object) ?? '') })
const named = { metadata: { name: 'a' } }

describe('a generated name', () => {
  it.each([
    ['an update', 'PUT', { metadata: { generateName: 'a-' } }],
    ['an object with a name', 'POST', { metadata: { generateName: 'a-', name: 'b' } }],
    ['an object without metadata', 'POST', { spec: {} }],
    ['a request without a body', 'POST', undefined],
  ])('is not added to %s', (_, method, object) => {
    const request = requestOf(method, '/things', object)
    expect(withFixedName(request)).toBe(request)
  })

  it('fits into a label', () => {
    const { body } = withFixedName(requestOf('POST', '/things', { metadata: { generateName: 'a'.repeat(100) } }))
    expect(JSON.parse(Buffer.from(body).toString()).metadata.name).toHaveLength(63)
  })
})

describe('the error of a repeated write', () => {
  const withPhase = (phase: string) => ({ ...named, status: { phase } })

  it.each([
    ['an equal object', requestOf('POST', '/things', named), 409, answer(200, named), true],
    ['empty lists', requestOf('PUT', '/things/a', named), 409, answer(200, { metadata: { finalizers: [], ownerReferences: [] } }), true],
    ['another status of an object', requestOf('PUT', '/things/a', withPhase('1')), 409, answer(200, withPhase('2')), true],
    ['another status in its subresource', requestOf('PUT', '/things/a/status', withPhase('1')), 409, answer(200, withPhase('2')), false],
    ['an error that is no conflict', requestOf('POST', '/things', named), 403, answer(200, named), false],
    ['a patch', requestOf('PATCH', '/things/a', named), 409, answer(200, named), false],
    ['a body without a name', requestOf('POST', '/things', {}), 409, answer(200, {}), false],
    ['no body', requestOf('POST', '/things'), 409, answer(200, {}), false],
    ['an object that cannot be read', requestOf('POST', '/things', named), 409, answer(403, {}), false],
    ['a conflict of a deletion without preconditions', requestOf('DELETE', '/things/a'), 409, undefined, false],
    ['a forbidden deletion by UID', requestOf('DELETE', '/things/a', { preconditions: { uid: '1' } }), 403, undefined, false],
  ])('is evaluated with %s', async (_, request, status, stored, wasApplied) => {
    expect(await responseOfEarlierAttempt(request, answer(status, {}), async () => stored)).toBe(wasApplied ? stored : undefined)
  })

  it("is checked with a read of the object as JSON, which the caller's signal can stop", async () => {
    const { signal } = new AbortController()
    const send = vi.fn(async () => answer(200, named))
    await responseOfEarlierAttempt({ ...requestOf('POST', '/things?fieldManager=me', named), signal }, answer(409, {}), send)
    expect(send.mock.calls).toEqual([[{ method: 'GET', path: '/things/a', headers: { accept: 'application/json' }, signal }]])
  })

  it('becomes a success if the object is already deleted', async () => {
    const { status, body } = await responseOfEarlierAttempt(requestOf('DELETE', '/things/a'), answer(404, {}))
    expect([status, JSON.parse(Buffer.from(body).toString())]).toEqual([200, { kind: 'Status', status: 'Success' }])
  })
})

let api: TestApiServer
beforeEach(async () => {
  api = await testApiServer()
})
afterEach(() => api.stop())
const stored = () => api.client.resource(resources.configMaps)

/** Returns a client whose first request with this method fails. `meanwhile` runs before it sees the failure. */
function failingClient(method: string, { isApplied = true, status = 503, meanwhile = async (): Promise<unknown> => undefined } = {}) {
  let hasFailed = false
  const request = async (sent: TransportRequest) => {
    if (hasFailed || sent.method !== method) return api.transport.request(sent)
    hasFailed = true
    if (isApplied) await api.transport.request(sent)
    await meanwhile()
    if (status === 0) throw new ConnectionError('lost')
    return answer(status, {})
  }
  return restClient(transportWithRetries({ request }, { clock: { ...realClock(), monotonic: () => 0, sleep: async () => undefined } }))
}

describe.each([
  { isApplied: false, status: 503 },
  { isApplied: true, status: 503 },
  { isApplied: true, status: 0 },
])('after the failure %j', (failure) => {
  it('creates and deletes a token', async () => {
    await createToken(failingClient('POST', failure), token, 0)
    expect(await listTokens(api.client)).toHaveLength(1)
    await deleteToken(failingClient('DELETE', failure), 'abcdef')
    expect(await listTokens(api.client)).toEqual([])
  })

  it('creates one object for a generated name', async () => {
    const object = { metadata: { namespace, generateName: 'one-', labels: { generated: 'true' } } }
    const created = await failingClient('POST', failure).resource(resources.configMaps).create(object)
    expect((await stored().list({ labelSelector: 'generated' })).items).toMatchObject([{ metadata: created.metadata }])
    expect(created.metadata.name).toMatch(/^one-\w+$/)
  })

  it('updates an object, and returns its new version', async () => {
    const before = await stored().create(settings({ a: '1' }))
    const after = await failingClient('PUT', failure)
      .resource(resources.configMaps)
      .update({ ...before, data: { a: '2' } })
    expect(await stored().get(namespace, 'settings')).toEqual({ ...after, data: { a: '2' } })
  })

  it.each(['POST', 'PUT'])('ensures an object to which the server adds defaults: %s', async (method) => {
    const service = (port: number) => ({
      kind: 'Service',
      metadata: { namespace, name: 'dns' },
      spec: { clusterIP: '10.96.0.10', ports: [{ port }] },
    })
    if (method === 'PUT') await ensureObjects(api.client, [service(1)])
    await ensureObjects(failingClient(method, failure), [service(2)])
    expect(await api.client.resource(resources.services).get(namespace, 'dns')).toMatchObject(service(2))
  })
})

it("does not take another client's object for its own", async () => {
  await createToken(api.client, { ...token, token: 'abcdef.fedcba9876543210' }, 0)
  await expect(createToken(failingClient('POST'), token, 0)).rejects.toMatchObject({ code: 'TokenExists' })
})

it('reports the errors of a write that was certainly not applied before', async () => {
  const rejected = { isApplied: false, status: 429 }
  await expect(deleteToken(failingClient('DELETE', rejected), 'abcdef')).rejects.toMatchObject({ code: 'TokenUnknown' })
  await createToken(api.client, token, 0)
  await expect(createToken(failingClient('POST', rejected), token, 0)).rejects.toMatchObject({ code: 'TokenExists' })
})

it.each([
  ['a removed key', { data: { a: '1' } }],
  ['a label', { metadata: { labels: { a: '1' } } }],
])("reports a conflict if another client's update has prevented %s", async (_, change) => {
  const before = await stored().create(settings({ a: '1', b: '1' }))
  const meanwhile = () =>
    stored()
      .patch(namespace, 'settings', { type: 'merge', body: { data: { b: '2' } } })
      .then(() => stored().update(settings(before.data)))
  const client = failingClient('PUT', { isApplied: false, meanwhile }).resource(resources.configMaps)
  const wanted = { ...before, ...change, metadata: { ...before.metadata, ...change.metadata } }
  await expect(client.update(wanted)).rejects.toMatchObject({ reason: 'Conflict' })
})

it('compares the status only in an update of the status', async () => {
  const nodes = api.client.resource(resources.nodes)
  const before = await nodes.create({ metadata: { name: 'a' } })
  const meanwhile = () => nodes.updateStatus({ ...before, status: { ...before.status, phase: 'Pending' } })
  const client = failingClient('PUT', { isApplied: false, meanwhile }).resource(resources.nodes)
  await expect(client.updateStatus({ ...before, status: { ...before.status, phase: 'Running' } })).rejects.toMatchObject({
    reason: 'Conflict',
  })
})

it('does not delete the successor of the object with the given UID', async () => {
  const { uid } = (await stored().create(settings({ a: '1' }))).metadata
  const client = failingClient('DELETE', { meanwhile: () => stored().create(settings({ a: '2' })) })
  await client.resource(resources.configMaps).delete(namespace, 'settings', { preconditions: { uid } })
  expect(await stored().get(namespace, 'settings')).toMatchObject({ data: { a: '2' } })
})

it('reports a stale resourceVersion in the preconditions of a deletion', async () => {
  await stored().create(settings({}))
  const deletion = failingClient('DELETE')
    .resource(resources.configMaps)
    .delete(namespace, 'settings', { preconditions: { resourceVersion: '1' } })
  await expect(deletion).rejects.toMatchObject({ reason: 'Conflict' })
})

it('ensures an object that a controller changes between two attempts', async () => {
  await stored().create(settings({ a: '1' }))
  const meanwhile = () => stored().patch(namespace, 'settings', { type: 'merge', body: { data: { signature: 'of a' } } })
  await ensureObjects(failingClient('PUT', { meanwhile }), [settings({ a: '2' })])
  expect(await stored().get(namespace, 'settings')).toMatchObject({ data: { a: '2' } })
})
