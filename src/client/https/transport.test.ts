import { once } from 'node:events'
import { createSecureServer } from 'node:http2'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createCa } from '../../pki/certificates.js'
import { ConnectionError, type Transport, type WatchEvent } from '../client.js'
import { resources } from '../resources.js'
import { restClient } from '../rest-client.js'
import { type ServedApi, serveTestApi } from './testdata/served.js'
import { type HttpsTransportOptions, httpsTransport } from './transport.js'

const map = (name: string, value = ''): ConfigMap => ({ metadata: { name, namespace: 'default' }, data: { value } })

describe('HTTPS transport', () => {
  let served: ServedApi
  const open: Transport[] = []
  beforeAll(async () => {
    served = await serveTestApi()
  })
  afterAll(() => served.stop())
  afterEach(async () => {
    served.accept(true)
    for (const transport of open.splice(0)) await transport.close()
  })

  const transportOf = (more: Partial<HttpsTransportOptions> = {}) => {
    const { ca, admin, port } = served
    const tls = { ca: ca.cert, cert: admin.cert, key: admin.key }
    const transport = httpsTransport({ url: `https://127.0.0.1:${port}`, tls, clock: realClock(), ...more })
    open.push(transport)
    return transport
  }
  const mapsOf = (transport: Transport) => restClient(transport).resource<ConfigMap>(resources.configMaps)
  const next = async (events: AsyncIterator<WatchEvent<ConfigMap>>) => (await events.next()).value as WatchEvent<ConfigMap>

  it('leaves no connection open after a request has timed out', async () => {
    const server = createSecureServer(served.admin).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const closed: Promise<unknown>[] = []
    server.on('session', (session) => closed.push(once(session, 'close')))
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
    const transport = transportOf({ url, tls: { insecureSkipVerify: true } })
    await expect(transport.request({ method: 'GET', path: '/never', timeoutMs: 200 })).rejects.toThrow('no response')
    await transport.close()
    expect(closed.length).toBeGreaterThan(0)
    await Promise.all(closed)
    server.close()
  })

  it('aborts a hung handshake when it is closed', async () => {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const transport = transportOf({ url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, clock: new VirtualClock() })
    const failed = expect(mapsOf(transport).get('default', 'one')).rejects.toThrow('the connection was closed')
    const [socket] = (await once(server, 'connection')) as [Socket]
    await once(socket, 'data')
    await transport.close()
    await failed
    socket.destroy()
    server.close()
  })

  it('carries requests, errors and watches over one connection with a client certificate', async () => {
    const maps = mapsOf(transportOf())
    const before = served.connections()
    await maps.create(map('one', 'é'))
    expect((await maps.get('default', 'one')).data).toEqual({ value: 'é' })
    await expect(maps.get('default', 'none')).rejects.toMatchObject({ name: 'StatusError', code: 404 })
    const events = maps.watch({ namespace: 'default', fieldSelector: 'metadata.name=two' })[Symbol.asyncIterator]()
    const first = next(events)
    await maps.create(map('two'))
    expect(await first).toMatchObject({ type: 'ADDED', object: { metadata: { name: 'two' } } })
    await events.return?.()
    expect(served.connections()).toBe(before + 1)
  })

  it("verifies the certificate against the URL's host instead of the dialed address", async () => {
    const there = transportOf({ url: `https://172.18.0.2:${served.port}`, dialHost: '127.0.0.1' })
    expect((await there.request({ method: 'GET', path: '/version' })).status).toBe(200)
    const elsewhere = transportOf({ url: `https://172.18.0.9:${served.port}`, dialHost: '127.0.0.1' })
    await expect(elsewhere.request({ method: 'GET', path: '/version' })).rejects.toThrow(/172\.18\.0\.9/)
  })

  it('rejects a server certificate from another CA unless verification is disabled', async () => {
    const other = await createCa('other', { nowMs: Date.now() })
    const strict = transportOf({ tls: { ca: other.cert } })
    await expect(strict.request({ method: 'GET', path: '/version' })).rejects.toBeInstanceOf(ConnectionError)
    const lax = transportOf({ tls: { ca: other.cert, insecureSkipVerify: true } })
    expect((await lax.request({ method: 'GET', path: '/version' })).status).toBe(200)
  })

  it('sends the token with each request', async () => {
    const transport = transportOf({ tls: { ca: served.ca.cert }, token: () => 'nonsense' })
    expect((await transport.request({ method: 'GET', path: '/api/v1/nodes' })).status).toBe(401)
  })

  it('uses renewed credentials for the next request and keeps existing watches running', async () => {
    const { ca, admin } = served
    let tls = { ca: ca.cert, cert: admin.cert, key: admin.key }
    const transport = transportOf({ tls: () => tls })
    const maps = mapsOf(transport)
    const events = maps.watch({ namespace: 'default', fieldSelector: 'metadata.name=renewed' })[Symbol.asyncIterator]()
    const first = next(events)
    await maps.list({ namespace: 'default' })
    const before = served.connections()
    tls = { ...tls }
    await maps.create(map('renewed'))
    expect(served.connections()).toBe(before + 1)
    expect(await first).toMatchObject({ type: 'ADDED', object: { metadata: { name: 'renewed' } } })
    await events.return?.()
  })

  it('retries a GET on a new session when the connection breaks', async () => {
    const transport = transportOf()
    await transport.request({ method: 'GET', path: '/version' })
    const before = served.connections()
    const answer = transport.request({ method: 'GET', path: '/api/v1/configmaps' })
    served.cut()
    expect((await answer).status).toBe(200)
    expect(served.connections()).toBe(before + 1)
  })

  it('does not retry a write whose outcome is unknown', async () => {
    const transport = transportOf()
    await transport.request({ method: 'GET', path: '/version' })
    served.freeze()
    const write = mapsOf(transport).create(map('unknown'))
    setImmediate(() => served.cut())
    await expect(write).rejects.toBeInstanceOf(ConnectionError)
    expect((await transport.request({ method: 'GET', path: '/version' })).status).toBe(200)
  })

  it('ends a watch with a ConnectionError when the connection is lost', async () => {
    const events = mapsOf(transportOf()).watch({ namespace: 'default' })[Symbol.asyncIterator]()
    await next(events)
    served.cut()
    const rest = async () => {
      while (!(await events.next()).done);
    }
    await expect(rest()).rejects.toBeInstanceOf(ConnectionError)
  })

  it('ends a watch quietly when it is aborted', async () => {
    const abort = new AbortController()
    const maps = mapsOf(transportOf())
    const list = await maps.list({ namespace: 'default' })
    const watch = maps.watch({ namespace: 'default', resourceVersion: list.resourceVersion, signal: abort.signal })
    const end = watch[Symbol.asyncIterator]().next()
    setImmediate(() => abort.abort())
    expect(await end.catch((error: Error) => error.name)).toSatisfy(
      (end: unknown) => end === 'AbortError' || (end as IteratorResult<unknown>).done === true,
    )
  })

  it('throws a ConnectionError when the connection is refused', async () => {
    served.accept(false)
    await expect(transportOf().request({ method: 'GET', path: '/version' })).rejects.toBeInstanceOf(ConnectionError)
  })

  it('allows more time for the TLS handshake than for the TCP connection', async () => {
    const clock = new VirtualClock()
    const before = served.connections()
    served.delay(true)
    const answer = transportOf({ clock }).request({ method: 'POST', path: '/version' })
    await vi.waitFor(() => expect(served.connections()).toBe(before + 1))
    await clock.advance(9_000)
    served.delay(false)
    expect((await answer).status).toBe(405)
  })

  it('detects an unresponsive peer within five seconds', async () => {
    const clock = new VirtualClock()
    const transport = transportOf({ clock })
    await transport.request({ method: 'GET', path: '/version' })
    served.freeze()
    const failed = expect(transport.request({ method: 'POST', path: '/api/v1/namespaces', body: new Uint8Array(1) })).rejects.toThrow(
      'no response to an HTTP/2 ping',
    )
    await clock.advance(5_000)
    await failed
  })

  it('fails a request at its own timeout', async () => {
    const clock = new VirtualClock()
    const transport = transportOf({ clock })
    await transport.request({ method: 'GET', path: '/version' })
    served.freeze()
    const failed = expect(transport.request({ method: 'DELETE', path: '/api/v1/nodes/none', timeoutMs: 1_000 })).rejects.toThrow('1000 ms')
    await clock.advance(1_000)
    await failed
  })

  it('opens one connection for requests that begin together', async () => {
    const transport = transportOf()
    const before = served.connections()
    const answers = await Promise.all(Array.from({ length: 300 }, () => transport.request({ method: 'GET', path: '/version' })))
    expect(answers.every(({ status }) => status === 200)).toBe(true)
    expect(served.connections()).toBe(before + 1)
  })
})
