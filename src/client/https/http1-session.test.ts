import type { RequestListener } from 'node:http'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createCa, createLeaf, type KeyPair } from '../../pki/certificates.js'
import { ConnectionError, NotSent } from '../client.js'
import { resources } from '../resources.js'
import { restClient } from '../rest-client.js'
import { type TestApiServer, testApiServer } from '../testdata/api-server.js'
import { forward, serveHttp1, serveHttpProxy } from './testdata/front-ends.js'
import { type HttpsTransportOptions, httpsTransport } from './transport.js'

let api: TestApiServer
let ca: KeyPair
let serving: KeyPair
const cleanups: (() => unknown)[] = []

beforeAll(async () => {
  api = await testApiServer()
  ca = await createCa('test', { nowMs: Date.now() })
  serving = await createLeaf(ca, { commonName: 'front', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs: Date.now() })
})
afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())))
afterAll(() => api.stop())

const toApi: RequestListener = (request, response) => void forward(api.transport, request, response)

async function connect(listener = toApi, options: Partial<HttpsTransportOptions> = {}) {
  const server = await serveHttp1(serving, listener)
  const transport = httpsTransport({ url: `https://127.0.0.1:${server.port}`, tls: { ca: ca.cert }, clock: realClock(), ...options })
  cleanups.push(
    () => transport.close(),
    () => server.stop(),
  )
  return { server, transport, maps: restClient(transport).resource<ConfigMap>(resources.configMaps) }
}

const map = (name: string): ConfigMap => ({ metadata: { name, namespace: 'default' }, data: { value: 'é' } })

test('consecutive requests share one connection, and a DELETE carries its body', async () => {
  const { server, maps } = await connect()
  await maps.create(map('one'))
  await expect(maps.delete('default', 'one', { preconditions: { uid: 'other' } })).rejects.toMatchObject({ code: 409 })
  expect((await maps.get('default', 'one')).data).toEqual({ value: 'é' })
  expect(server.connections().total).toBe(1)
})

test('a watch delivers events while other requests run, and an abort closes its connection', async () => {
  const { server, maps } = await connect()
  const stop = new AbortController()
  const events = maps.watch({ namespace: 'default', fieldSelector: 'metadata.name=two', signal: stop.signal })[Symbol.asyncIterator]()
  const first = events.next()
  await maps.create(map('two'))
  expect((await first).value).toMatchObject({ type: 'ADDED', object: { metadata: { name: 'two' } } })
  const last = events.next()
  stop.abort()
  expect((await last).done).toBe(true)
  await vi.waitFor(() => expect(server.connections().open).toBeLessThan(2))
})

test.each(['cut', 'closed'])('a watch fails with a ConnectionError when its connection is %s', async (how) => {
  const { server, transport, maps } = await connect()
  const events = maps.watch({ namespace: 'default', fieldSelector: `metadata.name=${how}` })[Symbol.asyncIterator]()
  await maps.create(map(how))
  await events.next()
  if (how === 'cut') server.cut()
  else await transport.close()
  await expect(events.next()).rejects.toBeInstanceOf(ConnectionError)
})

test('a lost read is sent once more, a lost write is not, and a refused connection counts as not sent', async () => {
  const methods: unknown[] = []
  const { server, transport } = await connect(({ method }, response) => {
    methods.push(method)
    response.writeHead(200, { 'content-length': 100 }).write('half', () => response.destroy())
  })
  await expect(transport.request({ method: 'GET', path: '/' })).rejects.toBeInstanceOf(ConnectionError)
  const write = await transport.request({ method: 'POST', path: '/' }).catch((error: unknown) => error)
  expect(write).toBeInstanceOf(ConnectionError)
  expect(write).not.toBeInstanceOf(NotSent)
  expect(methods).toEqual(['GET', 'GET', 'POST'])
  server.stop()
  await expect(transport.request({ method: 'POST', path: '/' })).rejects.toBeInstanceOf(NotSent)
})

test('a request without a response ends at its time limit or its signal', async () => {
  const clock = new VirtualClock()
  let received = 0
  const { transport } = await connect(() => void received++, { clock })
  const stop = new AbortController()
  const timed = transport.request({ method: 'POST', path: '/', timeoutMs: 500 }).catch((error: unknown) => error)
  const aborted = transport.request({ method: 'GET', path: '/', signal: stop.signal }).catch((error: unknown) => error)
  await vi.waitFor(() => expect(received).toBe(2), 10_000)
  stop.abort(new Error('enough'))
  await clock.advance(500)
  expect([await timed, await aborted]).toMatchObject([{ message: 'no response within 500 ms' }, { message: 'enough' }])
})

test('HTTPS goes through a tunnel, and plain HTTP is forwarded by the proxy', async () => {
  const [proxy, plain] = await Promise.all([serveHttpProxy({ login: 'a:b' }), serveHttp1(undefined, toApi)])
  cleanups.push(
    () => proxy.stop(),
    () => plain.stop(),
  )
  const through = { proxy: new URL(`http://a:b@127.0.0.1:${proxy.port}`) }
  const secure = await connect(toApi, through)
  const insecure = await connect(toApi, { ...through, url: `http://127.0.0.1:${plain.port}` })
  for (const { transport } of [secure, insecure]) expect((await transport.request({ method: 'GET', path: '/version' })).status).toBe(200)
  expect(proxy.targets).toEqual([`127.0.0.1:${secure.server.port}`, `http://127.0.0.1:${plain.port}/version`])
})
