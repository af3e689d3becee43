import { once } from 'node:events'
import { get, type RequestOptions } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { createServer, type SecureVersion } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type Dial, dialingAgent } from '../../base/node/dialing-agent.js'
import { ca, certify, dns, names } from './testdata/certificates.js'
import { type ExpectedServer, VerifyingAgent } from './verified-tls.js'

// OpenSSL cannot link certificates that all have the same subject.
const root = certify({ name: '', extensions: [ca()] })
const middle = certify({ name: '', issuer: root, extensions: [ca()] })
const leaf = certify({ name: '', issuer: middle, extensions: [names(dns('hook.svc'))] })
const trusted: ExpectedServer = { name: 'hook.svc', caBundle: root.cert }

const dialFirst: Dial = async (host, port) => {
  const socket = connect(port, host)
  await once(socket, 'connect')
  return socket
}

async function start(maxVersion: SecureVersion, dial?: Dial) {
  const seen = { connections: 0, bytes: 0 }
  const closed: Promise<unknown>[] = []
  const server = createServer({ cert: leaf.cert + middle.cert, key: leaf.key, maxVersion }, (socket) => {
    socket.on('error', () => socket.destroy())
    socket.on('data', (data: Buffer) => {
      seen.bytes += data.length
      socket.write('HTTP/1.1 204 No Content\r\n\r\n')
    })
  })
  server.on('connection', (socket) => {
    seen.connections++
    closed.push(new Promise((resolve) => socket.once('close', resolve)))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const agent = dialingAgent(new VerifyingAgent({ keepAlive: true }), dial)
  onTestFinished(() => {
    agent.destroy()
    server.close()
  })
  const call = (expected: ExpectedServer): Promise<string> =>
    new Promise((resolve) => {
      const options = { host: '127.0.0.1', port: (server.address() as AddressInfo).port, agent, server: expected }
      const request = get(options as RequestOptions, (response) => response.resume().once('end', () => setImmediate(resolve, 'ok')))
      request.once('error', ({ message }) => resolve(message))
    })
  return { seen, closed, call }
}

describe.each<[SecureVersion, string, Dial | undefined]>([
  ['TLSv1.2', 'a direct', undefined],
  ['TLSv1.3', 'a direct', undefined],
  ['TLSv1.2', 'a dialed', dialFirst],
  ['TLSv1.3', 'a dialed', dialFirst],
])('with %s over %s connection', (version, _, dial) => {
  test('a rejected server receives no byte of the request', async () => {
    const { seen, closed, call } = await start(version, dial)
    const otherCa = certify({ name: '', extensions: [ca()] }).cert
    expect(await call({ ...trusted, caBundle: otherCa })).toMatch(/^tls: failed to verify certificate: x509: certificate signed by unknown/)
    expect(await call({ ...trusted, name: 'other.svc' })).toMatch(/valid for hook.svc, not other.svc/)
    expect(await call({ name: 'hook.svc' })).toMatch(/signed by unknown/)
    await Promise.all(closed)
    expect(seen).toEqual({ connections: 3, bytes: 0 })
  })

  test('a connection is reused only for the same name and CA bundle', async () => {
    const { seen, call } = await start(version, dial)
    expect([await call(trusted), await call(trusted), seen.connections]).toEqual(['ok', 'ok', 1])
    expect(await call({ name: 'other.svc', insecure: true })).toBe('ok')
    expect(await call({ name: 'other.svc' })).toMatch(/not other.svc/)
    expect(await call({ ...trusted, caBundle: 'damaged' })).toMatch(/signed by unknown/)
  })
})
