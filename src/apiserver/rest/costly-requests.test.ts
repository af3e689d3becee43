/** Requests within the body and header limits that could cost far more than their size. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const namespace = '/api/v1/namespaces/default'
const [configMaps, pods] = [`${namespace}/configmaps`, `${namespace}/pods`]
const widgets = '/apis/example.com/v1/widgets'
const rbac = '/apis/rbac.authorization.k8s.io/v1/namespaces/default'
const [applyPatch, strategicPatch] = ['application/apply-patch+yaml', 'application/strategic-merge-patch+json']
const errorBytesMax = 160 * 1024

const list = <T>(length: number, item: (id: string) => T) => Array.from({ length }, (_, i) => item(i.toString(36)))
const map = (size: number, prefix: string, value: string) => Object.fromEntries(list(size, (id) => [prefix + id, value]))
const configMap = (name: string, metadata: object, data = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, ...metadata },
  data,
})
const widget = (fields: object) => ({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w' }, ...fields })
const pod = (name: string, container: object, spec = {}) => ({
  metadata: { name },
  spec: { containers: [{ name: 'c', image: 'i', ...container }], ...spec },
})

const properties = {
  names: { type: 'array', items: { type: 'string' } },
  parts: { type: 'array', items: { type: 'object', properties: { note: { type: 'string', default: 'x'.repeat(1000) } } } },
  free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
}
const crd = {
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Cluster',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties } } }],
  },
}

describe('costly requests', { timeout: 60_000 }, () => {
  let api: TestApiServer
  type Method = 'GET' | 'POST' | 'PATCH'
  const send = async (method: Method, path: string, body?: object | string, type = 'application/json', transport = api.transport) => {
    const bytes = body ? { body: Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)) } : {}
    const response = await transport.request({ method, path, headers: { 'content-type': type }, ...bytes })
    return {
      code: response.status,
      size: response.body.length,
      headers: response.headers,
      body: JSON.parse(Buffer.from(response.body).toString()),
    }
  }
  beforeAll(async () => {
    const limits = { maxRequestsInFlight: 400, maxMutatingRequestsInFlight: 200, maxRequestBytes: 3 * 2 ** 20, requestTimeoutMs: 60_000 }
    api = await testApiServer(realClock(), { limits })
    await send('POST', `${namespace}/serviceaccounts`, { metadata: { name: 'default' } })
    await send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', crd)
    await vi.waitUntil(async () => (await api.transport.request({ method: 'GET', path: widgets })).status === 200, 30_000)
  })
  afterAll(() => api.stop())

  it('lists the first 100 errors and counts the rest', async () => {
    const { code, body } = await send('POST', configMaps, configMap('a', { labels: map(150, '!', '') }))
    expect(code).toBe(422)
    expect(body.details.causes.length).toBe(101)
    expect(body.details.causes[100].message).toBe('50 more errors omitted')
    expect(body.message).toMatch(/, 50 more errors omitted\]$/)
  })

  it('stops validating after 10,000 errors', async () => {
    const { code, size, body } = await send('POST', configMaps, configMap('a', { labels: map(20_000, '!', '!') }))
    expect(code).toBe(422)
    expect(size).toBeLessThan(errorBytesMax)
    expect(body.message).toMatch(/at least 9900 more errors omitted\]$/)
  })

  it.each<[string, number, Parameters<typeof send>]>([
    ['a long name', 422, ['POST', configMaps, configMap('A'.repeat(2 ** 20), {})]],
    ['a long name in the path', 404, ['GET', `${configMaps}/${'a'.repeat(500_000)}`]],
    ['bad values in a selector', 400, ['GET', `${configMaps}?labelSelector=a+in+(${list(5000, (id) => `_${id}`).join()})`]],
    ['a long malformed field selector', 400, ['GET', `${configMaps}?fieldSelector=${'a'.repeat(500_000)}`]],
    ['long unknown fields', 400, ['POST', `${configMaps}?fieldValidation=Strict`, map(50, 'x'.repeat(10_000), '')]],
    ['more schema errors than a call has arguments', 422, ['POST', widgets, widget({ names: list(200_000, () => 1) })]],
    [
      'an applied object of wrong types',
      500,
      ['PATCH', `${widgets}/w?fieldManager=a`, widget({ names: list(20_000, () => 1) }), applyPatch],
    ],
  ])('returns a small error for %s', async (_, expected, request) => {
    const { code, size } = await send(...request)
    expect(code).toBe(expected)
    expect(size).toBeLessThan(errorBytesMax)
  })

  it('counts all apply conflicts and lists the first', async () => {
    await send('POST', configMaps, configMap('owned', {}, map(5000, 'k', 'a')))
    const { code, size, body } = await send(
      'PATCH',
      `${configMaps}/owned?fieldManager=b`,
      configMap('owned', {}, map(5000, 'k', 'b')),
      applyPatch,
    )
    expect(code).toBe(409)
    expect(size).toBeLessThan(errorBytesMax)
    expect(body.message).toMatch(/^Apply failed with 5000 conflicts/)
    expect(body.details.causes.at(-1).message).toBe('4900 more errors omitted')
  })

  it('cuts the path of a duplicate field', async () => {
    const text = JSON.stringify(widget({ free: { ['x'.repeat(20_000)]: 'twice' } })).replace('"twice"', '{"a":1,"a":2}')
    const { code, body } = await send('POST', `${widgets}?fieldValidation=Strict`, text)
    expect(code).toBe(400)
    expect(body.message).toMatch(/duplicate field "free\.x{1019}\.\.\."$/)
  })

  it.each([
    ['ports', pod('p', { ports: list(1000, () => ({ containerPort: 80 })) })],
    ['paths', pod('p', {}, { volumes: [{ name: 'v', secret: { secretName: 's', items: list(1000, () => ({ key: 'k', path: 'p' })) } }] })],
  ])('accepts a pod whose 1,000 %s all clash, with a few warnings', async (_, object) => {
    const { code, headers } = await send('POST', `${pods}?dryRun=All`, object)
    expect(code).toBe(201)
    expect(String(headers.warning)).toMatch(/duplicate port definition|overlapping paths/)
    expect(String(headers.warning).length).toBeLessThan(8192)
  })

  it('rejects more list items than a valid request can have', async () => {
    const { code, body } = await send('POST', pods, pod('p', { env: list(320_000, () => ({})) }))
    expect(code).toBe(400)
    expect(body.message).toContain('spec.containers[0].env: the object has more than 320000 list items')
  })

  it('does not let patches grow an object without limit', async () => {
    await send('POST', widgets, widget({ metadata: { name: 'growing' } }))
    const grow = (name: string) =>
      send('PATCH', `${widgets}/growing`, { free: { [name]: 'x'.repeat(6e5) } }, 'application/merge-patch+json')
    expect([(await grow('a')).code, (await grow('b')).code, (await grow('c')).code]).toEqual([200, 200, 500])
  })

  it('keeps a stored object over the size limit updatable', async () => {
    const object = { ...widget({ free: { a: 'x'.repeat(9e6) } }), metadata: { name: 'huge', uid: '1', finalizers: ['a.b/c'] } }
    const { store, prefix } = api.server.resources.get('example.com', 'v1', 'widgets')!.stored
    await store.commit({ key: `${prefix}huge`, expect: 'absent', value: Buffer.from(JSON.stringify(object)) })
    const patch = { metadata: { labels: { a: 'b' }, finalizers: null } }
    const { code, body } = await send('PATCH', `${widgets}/huge`, patch, 'application/merge-patch+json')
    expect([code, body.metadata.labels, body.metadata.finalizers]).toEqual([200, { a: 'b' }, undefined])
  })

  it('rejects a custom resource that its defaults would inflate', async () => {
    expect((await send('POST', `${widgets}?dryRun=All`, widget({ parts: list(1000, () => ({})) }))).code).toBe(201)
    expect((await send('POST', `${widgets}?dryRun=All`, widget({ parts: list(4000, () => ({})) }))).code).toBe(413)
  })

  it('rejects a strategic merge patch that merges into one large item again and again', async () => {
    await send('POST', pods, pod('large', { env: list(1000, (name) => ({ name })) }))
    const patch = (times: number) => ({ spec: { containers: list(times, () => ({ name: 'c', env: [{ name: '0' }] })) } })
    expect((await send('PATCH', `${pods}/large`, patch(3), strategicPatch)).code).toBe(200)
    expect((await send('PATCH', `${pods}/large`, patch(500), strategicPatch)).code).toBe(413)
  })

  it('bounds the privilege escalation check of a role', async () => {
    const rules = [{ verbs: ['create'], apiGroups: ['*'], resources: ['*'] }]
    await send('POST', `${rbac}/roles`, { metadata: { name: 'r' }, rules })
    await send('POST', `${rbac}/rolebindings`, {
      metadata: { name: 'r' },
      roleRef: { kind: 'Role', name: 'r' },
      subjects: [{ kind: 'User', name: 'dev' }],
    })
    const dev = api.server.transport({ name: 'dev', groups: [] })
    const grant = (verb: string, count: number) => {
      const names = list(count, (id) => id)
      const role = { metadata: { name: 'x' }, rules: [{ verbs: [verb], apiGroups: names, resources: names }] }
      return send('POST', `${rbac}/roles?dryRun=All`, role, undefined, dev)
    }
    await vi.waitUntil(async () => (await grant('create', 200)).code === 201, 30_000)
    const missing = await grant('delete', 200)
    expect(missing.code).toBe(403)
    expect(missing.size).toBeLessThan(errorBytesMax)
    expect(missing.body.message).toMatch(/not currently held[^]*the remaining permissions were not checked/)
    expect((await grant('create', 1500)).body.message).toContain('too many permissions to check')
  })

  it('serves other callers between the steps of a large write', async () => {
    // On this clock every step seems to take a second, and no timeout fires.
    let ms = 0
    const slow = await testApiServer({ ...realClock(), monotonic: () => (ms += 1000), timer: () => () => undefined })
    try {
      const order: string[] = []
      const large = configMap('a', { labels: { '!': '' } }, { a: 'x'.repeat(300_000) })
      const write = send('POST', configMaps, large, undefined, slow.transport).then(() => order.push('write'))
      for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate)
      await slow.transport.request({ method: 'GET', path: '/livez/ping' })
      order.push('ping')
      await write
      expect(order).toEqual(['ping', 'write'])
    } finally {
      await slow.stop()
    }
  })
})
