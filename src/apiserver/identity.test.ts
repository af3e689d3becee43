/**
 * Tests that the identity and request that the API server authorizes are the ones that take effect, even where two parsers read the same
 * bytes.
 */
import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer, request } from 'node:https'
import { text } from 'node:stream/consumers'
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { seededRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { resources } from '../client/resources.js'
import { testApiServer } from '../client/testdata/api-server.js'
import { createCa, createLeaf, extension, issue, oids } from '../pki/certificates.js'
import { boolean, oid, sequence, set, utf8 } from '../pki/der.js'
import { apiServices } from './aggregation/available-controller.js'
import { remoteServers } from './aggregation/remote-server.js'
import { ClientCertificates } from './http/certificate.js'
import { listen } from './http/listen.js'

const clock = realClock()
const nowMs = clock.now()
const [ca, frontProxyCa] = await Promise.all(['kubernetes', 'front-proxy-ca'].map((name) => createCa(name, { nowMs })))
const serving = await createLeaf(ca, { commonName: 'server', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
const client = (issuer, commonName, ...organizations) => createLeaf(issuer, { commonName, organizations, usages: ['client'], nowMs })
const admin = await client(ca, 'admin', 'system:masters')
const aggregated = '/apis/example.com/v1/things'

let api, listening, backend
const received = []

beforeAll(async () => {
  backend = createServer(serving, ({ url, headers }, response) => {
    if (url.startsWith(aggregated)) received.push(headers)
    response.end('{"resources":[]}')
  }).listen(0, '127.0.0.1')
  await once(backend, 'listening')
  const requestHeader = {
    usernameHeaders: ['x-proxy-user', 'x-remote-user'],
    uidHeaders: [],
    groupHeaders: ['x-proxy-group'],
    extraHeaderPrefixes: ['x-proxy-extra-'],
    allowedNames: [],
  }
  api = await testApiServer(clock, {
    authentication: { clientCertificates: true, bootstrapTokens: false, anonymous: true, requestHeader },
    aggregate: (access) => remoteServers(access, { random: seededRandom(1), route: () => '127.0.0.1' }),
  })
  listening = await listen({
    ...serving,
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 2 ** 20,
    clientCertificates: new ClientCertificates({ clock, users: ca.cert, frontProxies: frontProxyCa.cert }),
    handle: (apiRequest, responder) => api.server.handle(apiRequest, responder),
  })
  const service = { namespace: 'default', name: 'backend', port: backend.address().port }
  await api.client
    .resource(resources.services)
    .create({ metadata: { namespace: 'default', name: 'backend' }, spec: { type: 'ExternalName', externalName: 'localhost' } })
  await api.client.resource(apiServices).create({
    metadata: { name: 'v1.example.com' },
    spec: { service, group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true },
  })
  await vi.waitFor(async () => expect((await call(admin, aggregated)).status).toBe(200), 15_000)
})
afterAll(async () => {
  await listening.close(0)
  await api.stop()
  backend.closeAllConnections()
  backend.close()
})

async function call(credentials, path, headers = {}, body) {
  const target = { host: '127.0.0.1', port: listening.port, ca: ca.cert, agent: false }
  const sent = request({ ...target, ...credentials, path, headers, method: body ? 'POST' : 'GET' })
  const [response] = await once(sent.end(body), 'response')
  return { status: response.statusCode, body: JSON.parse(await text(response)) }
}

async function whoAmI(credentials, headers) {
  const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews'
  return (await call(credentials, path, { ...headers, 'content-type': 'application/json' }, Buffer.from('{}'))).body.status.userInfo
}

describe('an aggregated API server', () => {
  it('receives nothing more from a client whose upgrade it declined', async () => {
    received.length = 0
    const socket = connect({ host: '127.0.0.1', port: listening.port, ca: ca.cert, ...admin })
    socket.write(
      `GET ${aggregated} HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n` +
        `GET ${aggregated} HTTP/1.1\r\nHost: a\r\nConnection: close\r\nX-Remote-User: someone-else\r\n\r\n`,
    )
    expect(await text(socket)).toMatch(/^HTTP\/1.1 200 .*"resources"/s)
    expect(received.map((headers) => headers['x-remote-user'])).toEqual(['admin'])
  })

  it('receives no identity header and no token from the client', async () => {
    const sent = {
      'x-proxy-user': 'a',
      'x-proxy-group': 'b',
      'x-proxy-extra-c': 'd',
      'sec-websocket-protocol': 'base64url.bearer.authorization.k8s.io.c2VjcmV0, v5',
    }
    await call(admin, aggregated, sent)
    expect(Object.keys(received.at(-1)).filter((name) => name.startsWith('x-proxy'))).toEqual([])
    expect(received.at(-1)['sec-websocket-protocol']).toBe('v5')
  })

  it('is not sent a group that it would trim to another one', async () => {
    expect((await call(await client(ca, 'admin', 'system:masters', 'auditors '), aggregated)).status).toBe(400)
  })
})

describe('a client certificate', () => {
  it('is not a front proxy because the client adds a forged link to the front proxy CA', async () => {
    const jane = await client(ca, 'jane')
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    // It has the name and the key of the real CA, and claims to be issued by the front proxy CA.
    const link = issue(
      { cert: frontProxyCa.cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) },
      {
        subject: sequence(set(sequence(oid(oids.commonName), utf8('kubernetes')))),
        publicKey: new X509Certificate(ca.cert).publicKey,
        notBeforeMs: nowMs - 60_000,
        notAfterMs: nowMs + 3_600_000,
        extensions: [extension(oids.basicConstraints, sequence(boolean(true)))],
      },
    )
    expect(await whoAmI({ key: jane.key, cert: jane.cert + link }, { 'x-remote-user': 'admin' })).toMatchObject({ username: 'jane' })
  })
})

describe('a name in a header', () => {
  const utf8Bytes = (name) => Buffer.from(name).toString('latin1')

  it('is UTF-8 when it is impersonated', async () => {
    const user = await whoAmI(admin, { 'impersonate-user': utf8Bytes('jürgen'), 'impersonate-group': utf8Bytes('開発') })
    expect(user).toMatchObject({ username: 'jürgen', groups: ['開発', 'system:authenticated'] })
  })

  it('is the first value, in UTF-8, when a front proxy sends it', async () => {
    const user = await whoAmI(await client(frontProxyCa, 'proxy'), { 'x-remote-user': [utf8Bytes('jürgen'), 'other'] })
    expect(user.username).toBe('jürgen')
  })
})

it('does not let a node get another Node by adding a selector that a get ignores', async () => {
  await api.client.resource(resources.nodes).create({ metadata: { name: 'other' } })
  const node = await client(ca, 'system:node:own', 'system:nodes')
  expect((await call(node, '/api/v1/nodes?fieldSelector=metadata.name%3Down')).status).toBe(200)
  expect((await call(node, '/api/v1/nodes/other?fieldSelector=metadata.name%3Down')).status).toBe(403)
})
