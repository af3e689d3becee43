import { once } from 'node:events'
import { connect } from 'node:http2'
import { Agent, get } from 'node:https'
import type { IncomingMessage } from 'node:http'
import { connect as connectTcp } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { createCa, createLeaf } from '../../pki/certificates.js'
import type { Responder } from '../handler.js'
import { ClientCertificates } from './certificate.js'
import { type Listening, listen } from './listen.js'

describe('a server that shuts down', () => {
  let listening: Listening
  let waiting: Responder[]
  let arrived: () => void
  beforeEach(async () => {
    const nowMs = Date.now()
    const leaf = await createLeaf(await createCa('a', { nowMs }), { commonName: 'a', usages: ['server'], nowMs })
    waiting = []
    arrived = () => undefined
    listening = await listen({
      host: '127.0.0.1',
      port: 0,
      maxRequestBytes: 1,
      ...leaf,
      handle({ path }, responder) {
        if (path !== '/slow') return responder.respond(200, {}, [new Uint8Array(1)])
        waiting.push(responder)
        arrived()
      },
    })
  })
  afterEach(() => listening.close(0))
  const slowArrived = () =>
    new Promise<void>((resolve) => {
      arrived = resolve
    })

  it('sends GOAWAY to HTTP/2 clients and finishes their requests (RFC 9113, 6.8)', async () => {
    const session = connect(`https://127.0.0.1:${listening.port}`, { rejectUnauthorized: false })
    const stream = session.request({ ':path': '/slow' })
    await slowArrived()
    const told = once(session, 'goaway')
    const closed = listening.close(10_000)
    expect((await told)[0]).toBe(0)
    const answered = once(stream, 'response')
    waiting[0]?.respond(200, {}, [new Uint8Array(1)])
    expect((await answered)[0]).toMatchObject({ ':status': 200 })
    stream.resume()
    await closed
  })

  it('sends Connection: close in the next HTTP/1.1 response, even on an idle connection (RFC 9112, 9.6)', async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false })
    const ask = async (path: string) => {
      const [answer] = (await once(get({ port: listening.port, host: '127.0.0.1', path, agent }), 'response')) as [IncomingMessage]
      answer.resume()
      await once(answer, 'end')
      return answer
    }
    expect((await ask('/')).headers.connection).toBe('keep-alive')
    const closed = listening.close(10_000)
    const last = await ask('/')
    expect([last.statusCode, last.headers.connection]).toEqual([200, 'close'])
    await closed
    agent.destroy()
  })

  it('serves one request on each new connection while it still accepts them', async () => {
    listening.leave({ accept: true })
    const session = connect(`https://127.0.0.1:${listening.port}`, { rejectUnauthorized: false })
    const told = once(session, 'goaway')
    const [headers] = (await once(session.request({ ':path': '/' }), 'response')) as [Record<string, unknown>]
    expect(headers[':status']).toBe(200)
    await told
    session.destroy()
  })
})

describe('a server whose client CAs change', () => {
  let listening: Listening
  let clientCertificates: ClientCertificates
  let identity: { cert: string; key: string }
  beforeAll(async () => {
    const nowMs = Date.now()
    const authority = await createCa('a', { nowMs })
    clientCertificates = new ClientCertificates({ clock: Date, users: authority.cert })
    identity = await createLeaf(authority, { commonName: 'jane', usages: ['client'], nowMs })
  })
  beforeEach(async () => {
    const nowMs = Date.now()
    const own = await createLeaf(await createCa('own', { nowMs }), { commonName: 'server', usages: ['server'], nowMs })
    listening = await listen({
      host: '127.0.0.1',
      port: 0,
      maxRequestBytes: 1,
      askForCertificates: true,
      ...own,
      handle({ credentials }, responder) {
        const echo = responder.takeOver?.().socket
        if (!echo) return responder.respond(200, { user: credentials.certificate?.commonName ?? 'nobody' }, [])
        echo.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n')
        echo.pipe(echo)
      },
    })
  })
  afterEach(() => listening.close(0))
  const address = () => ({ port: listening.port, host: '127.0.0.1', rejectUnauthorized: false })
  const ask = async (agent: Agent) => {
    const [answer] = (await once(get({ ...address(), agent }), 'response')) as [IncomingMessage]
    answer.resume()
    await once(answer, 'end')
    return answer.headers
  }

  it('makes existing clients reconnect and then accepts their certificates', async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1, ...identity })
    const session = connect(`https://127.0.0.1:${listening.port}`, { rejectUnauthorized: false })
    await once(session, 'remoteSettings')
    expect(await ask(agent)).toMatchObject({ user: 'nobody' })
    const told = once(session, 'goaway')
    listening.setClientCertificates(clientCertificates)
    await told
    await ask(agent)
    expect(await ask(agent)).toMatchObject({ user: 'jane' })
    agent.destroy()
  })

  it('also closes a connection whose handshake was in progress', async () => {
    const early = connectTcp(address())
    await once(early, 'connect')
    // Connections are accepted in order, so this ensures that the earlier one has been accepted.
    await ask(new Agent())
    listening.setClientCertificates(clientCertificates)
    const socket = connectTls({ socket: early, rejectUnauthorized: false, ...identity })
    const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), { createConnection: () => socket })
    expect(await ask(agent)).toMatchObject({ user: 'jane', connection: 'close' })
  })

  it('keeps upgraded connections and closes idle ones', async () => {
    const idle = connectTls(address()).resume()
    await once(idle, 'secureConnect')
    const headers = { connection: 'upgrade', upgrade: 'echo' }
    const [, taken] = (await once(get({ ...address(), agent: false, headers }), 'upgrade')) as [IncomingMessage, Duplex]
    listening.setClientCertificates(clientCertificates)
    await once(idle, 'close')
    taken.write('still here')
    expect(String((await once(taken, 'data'))[0])).toBe('still here')
    taken.destroy()
  })
})
