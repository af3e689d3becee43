/** Tests an aggregated API server that imitates metrics-server behind a Service. */
import { createServer, type Server } from 'node:https'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { APIService } from '../../api/types/apiregistration-v1.js'
import type { Service } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { testApiServer, type TestApiServer } from '../../client/testdata/api-server.js'
import { discover } from '../../client/served-resources.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { apiServices } from './available-controller.js'
import { remoteServers } from './remote-server.js'

const list = {
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion: 'metrics.k8s.io/v1beta1',
  resources: [{ name: 'nodes', singularName: '', namespaced: false, kind: 'NodeMetrics', verbs: ['get', 'list'] }],
}
const document = '/openapi/v3/apis/metrics.k8s.io/v1beta1?hash=A1'
const reference = (name: string) => ({ $ref: `#/definitions/${name}` })
const documentTwo = {
  paths: {
    '/apis/metrics.k8s.io/v1beta1/nodes': {
      get: { operationId: 'listNodeMetrics', responses: { 200: { description: 'OK', schema: reference('NodeMetricsList') } } },
      parameters: [{ $ref: '#/parameters/pretty' }],
    },
    '/version': { get: { responses: { 200: { description: 'OK', schema: reference('Version') } } } },
  },
  parameters: { pretty: { name: 'pretty', in: 'query', type: 'string' } },
  definitions: {
    NodeMetricsList: { type: 'object', properties: { metadata: reference('io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta') } },
    'io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta': { type: 'object', description: 'As this server has it.' },
    Version: { type: 'object' },
  },
}
const index = { paths: { 'apis/metrics.k8s.io/v1beta1': { serverRelativeURL: document } } }

describe('an aggregated API server', () => {
  let api: TestApiServer
  let server: Server
  let authority: string
  let seen: IncomingMessage[]

  const answer = (request: IncomingMessage, response: ServerResponse) => {
    seen.push(request)
    const { pathname } = new URL(request.url ?? '', 'https://x')
    const json = (value: unknown) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(value))
    if (pathname === '/apis/metrics.k8s.io/v1beta1') return json(list)
    if (pathname === '/openapi/v2') return json(documentTwo)
    if (pathname.startsWith('/openapi/v3')) return json(pathname === '/openapi/v3' ? index : { openapi: '3.0.0' })
    if (request.url?.includes('watch=1')) return response.writeHead(200).write('first\n')
    return json({ kind: 'NodeMetricsList', items: [] })
  }
  beforeAll(async () => {
    const nowMs = Date.now()
    const [ca, proxies] = await Promise.all([createCa('metrics', { nowMs }), createCa('front-proxy', { nowMs })])
    const dnsNames = ['metrics-server.kube-system.svc']
    const [leaf, client] = await Promise.all([
      createLeaf(ca, { commonName: 'metrics-server', usages: ['server'], dnsNames, nowMs }),
      createLeaf(proxies, { commonName: 'front-proxy-client', usages: ['client'], nowMs }),
    ])
    authority = ca.cert
    seen = []
    server = createServer({ ...leaf, ca: proxies.cert, requestCert: true, rejectUnauthorized: true }, answer)
    await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve))
    const options = { random: seededRandom(1), clientPair: () => client, route: () => '127.0.0.1' }
    api = await testApiServer(realClock(), { aggregate: (access) => remoteServers(access, options) })
  })
  afterAll(async () => {
    await api.stop()
    server.closeAllConnections()
    server.close()
  })
  const get = (path: string, headers = {}) => api.transport.request({ method: 'GET', path, headers })
  const textOf = async (path: string) => new TextDecoder().decode((await get(path)).body)
  const condition = async () =>
    (await api.client.resource<APIService>(apiServices).get('', 'v1beta1.metrics.k8s.io')).status?.conditions?.[0]

  it('is unavailable, with a reason, until its Service has endpoints', async () => {
    const service = { namespace: 'kube-system', name: 'metrics-server', port: 443 }
    const spec = { group: 'metrics.k8s.io', version: 'v1beta1', groupPriorityMinimum: 100, versionPriority: 100, service }
    await api.client
      .resource<APIService>(apiServices)
      .create({ metadata: { name: 'v1beta1.metrics.k8s.io' }, spec: { ...spec, caBundle: btoa(authority) } })
    await vi.waitFor(async () => expect(await condition()).toMatchObject({ status: 'False', reason: 'ServiceNotFound' }), 10_000)
    expect((await get('/apis/metrics.k8s.io/v1beta1/nodes')).status).toBe(503)
    // The namespace controller must be able to see that discovery is incomplete.
    expect([...(await discover(api.client)).failures.keys()]).toEqual(['metrics.k8s.io/v1beta1'])
    const metadata = { name: 'metrics-server', namespace: 'kube-system' }
    await api.client.resource<Service>(resources.services).create({ metadata, spec: { ports: [{ port: 443, name: 'https' }] } })
    await vi.waitFor(async () => expect(await condition()).toMatchObject({ reason: 'EndpointsNotFound' }), 10_000)
    await api.client.resource<EndpointSlice>(resources.endpointSlices).create({
      metadata: { ...metadata, labels: { 'kubernetes.io/service-name': 'metrics-server' } },
      addressType: 'IPv4',
      endpoints: [{ addresses: ['10.1.2.3'] }],
      ports: [{ name: 'https', port: (server.address() as AddressInfo).port }],
    })
    await vi.waitFor(async () => expect(await condition()).toMatchObject({ status: 'True', reason: 'Passed' }), 10_000)
  })

  it("receives the caller's identity, which clients cannot spoof", async () => {
    const jane = api.server.transport({ name: 'jané', uid: '7', groups: ['system:masters', 'devs'], extra: { 'example.com/a': ['b'] } })
    const headers = { 'x-remote-user': 'root', 'x-remote-extra-scopes': 'all', 'x-other': 'kept' }
    const answered = await jane.request({ method: 'GET', path: '/apis/metrics.k8s.io/v1beta1/nodes?limit=5', headers })
    expect(answered.status).toBe(200)
    const { url, headers: got, socket } = seen.at(-1) as IncomingMessage
    expect(url).toBe('/apis/metrics.k8s.io/v1beta1/nodes?limit=5')
    expect(Buffer.from(String(got['x-remote-user']), 'latin1').toString('utf8')).toBe('jané')
    expect(got).toMatchObject({
      'x-remote-uid': '7',
      'x-remote-group': 'system:masters, devs',
      'x-remote-extra-example.com%2fa': 'b',
      'x-other': 'kept',
    })
    expect(got['x-remote-extra-scopes']).toBeUndefined()
    expect((socket as TLSSocket).authorized).toBe(true)
    const nobody = api.server.transport({ name: 'nobody', groups: [] })
    expect((await nobody.request({ method: 'GET', path: '/apis/metrics.k8s.io/v1beta1/nodes' })).status).toBe(403)
  })

  it('is part of discovery and of the OpenAPI index', async () => {
    const groups = JSON.parse(await textOf('/apis')) as { groups: { name: string }[] }
    expect(groups.groups.at(-1)).toMatchObject({ name: 'metrics.k8s.io', versions: [{ version: 'v1beta1' }] })
    expect(JSON.parse(await textOf('/apis/metrics.k8s.io'))).toMatchObject({ kind: 'APIGroup', name: 'metrics.k8s.io' })
    expect(JSON.parse(await textOf('/apis/metrics.k8s.io/v1beta1'))).toEqual(list)
    const { all, failures } = await discover(api.client)
    expect(failures.size).toBe(0)
    expect(all.find(({ kind }) => kind === 'NodeMetrics')).toMatchObject({ group: 'metrics.k8s.io', version: 'v1beta1', namespaced: false })
    expect(await textOf('/openapi/v3')).toContain(document)
    expect(JSON.parse(await textOf(document))).toEqual({ openapi: '3.0.0' })
  })

  it('is listed with every group version that an APIService names, even an empty one', async () => {
    const services = api.client.resource<APIService>(apiServices)
    const spec = { group: 'apps', version: 'v9', groupPriorityMinimum: 1000, versionPriority: 20 }
    const empty = { ...spec, group: 'empty.example.com', version: 'v1' }
    for (const each of [spec, empty]) await services.create({ metadata: { name: `${each.version}.${each.group}` }, spec: each })
    await expect.poll(() => textOf('/apis')).toContain('empty.example.com/v1')
    expect(JSON.parse(await textOf('/apis/apps'))).toMatchObject({ versions: [{ version: 'v9' }, { version: 'v1' }] })
    expect((await get('/apis/apps/v9')).status).toBe(404)
  })

  it('is merged into the OpenAPI v2 document without overwriting definitions', async () => {
    const { paths, definitions } = JSON.parse(await textOf('/openapi/v2')) as Record<string, Record<string, object>>
    expect(paths?.['/apis/metrics.k8s.io/v1beta1/nodes']).toMatchObject({
      get: { operationId: 'listNodeMetrics' },
      parameters: [{ name: 'pretty', in: 'query' }],
    })
    const listMeta = 'io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta'
    expect(definitions?.['NodeMetricsList']).toMatchObject({ properties: { metadata: reference(`${listMeta}_v2`) } })
    expect(definitions?.[`${listMeta}_v2`]).toMatchObject({ description: 'As this server has it.' })
    expect(definitions?.[listMeta]).toHaveProperty('properties.continue')
    expect(definitions).not.toHaveProperty('Version')
    expect(paths).not.toHaveProperty('/version')
    expect(paths).toHaveProperty(['/api/v1/nodes', 'get'])
  })

  it('streams watch responses', async () => {
    const abort = new AbortController()
    const path = '/apis/metrics.k8s.io/v1beta1/nodes?watch=1'
    const { body } = await api.transport.stream({ method: 'GET', path, signal: abort.signal })
    for await (const chunk of body) {
      expect(new TextDecoder().decode(chunk)).toBe('first\n')
      break
    }
    abort.abort()
  })
})
