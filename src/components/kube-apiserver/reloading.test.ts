import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect, type ConnectionOptions } from 'node:tls'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { createCa, createLeaf, type KeyPair } from '../../pki/certificates.js'
import { ca, certify } from '../../pki/verify/testdata/certificates.js'
import { ApiserverHost, type StartedApiserver } from '../testdata/apiserver-host.js'

const host = new ApiserverHost()
const nowMs = host.clock.now()
const patiently = { timeout: 20_000 }
beforeAll(() => host.start())
afterAll(() => host.stop())

const adminOf = (issuer: KeyPair): Promise<KeyPair> =>
  createLeaf(issuer, { commonName: 'admin', organizations: ['system:masters'], usages: ['client'], nowMs })

async function start(...flags: string[]): Promise<StartedApiserver> {
  const server = await host.apiserver('--authorization-mode=RBAC', ...flags)
  onTestFinished(() => server.stop())
  return server
}

/** Sends a request on a new connection, and returns the TLS session to resume. */
async function exchange(port: number, options: ConnectionOptions) {
  const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options })
  let session: Buffer | undefined
  socket.on('session', (issued) => (session = issued))
  await once(socket, 'secureConnect')
  const [isResumed, subject] = [socket.isSessionReused(), socket.getPeerCertificate().subject?.CN]
  socket.write('GET /api/v1/secrets HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
  const status = Number((await socket.toArray()).join('').split(' ')[1])
  return { status, session, isResumed, subject }
}

it('stops trusting a CA that is removed from --client-ca-file, also in open connections and resumed sessions', async () => {
  const [removed, added] = [certify({ name: 'removed', extensions: [ca()] }), await createCa('added', { nowMs })]
  const middle = certify({ name: 'middle', issuer: removed, extensions: [ca()] })
  const leaf = await adminOf(middle)
  const [old, fresh] = [{ key: leaf.key, cert: leaf.cert + middle.cert }, await adminOf(added)]
  host.write('clients/ca.crt', removed.cert)
  const server = await start('--client-ca-file=/clients/ca.crt')
  const { session } = await exchange(server.port, old)
  expect(await exchange(server.port, { session })).toMatchObject({ status: 200, isResumed: true })
  const open = connectHttp2(`https://127.0.0.1:${server.port}`, { ...old, rejectUnauthorized: false })
  onTestFinished(() => open.destroy())
  const watch = open.request({ ':path': '/api/v1/secrets?watch' })
  expect((await once(watch, 'response'))[0]).toMatchObject({ ':status': 200 })
  const retired = once(open, 'goaway')

  host.write('clients/ca.crt', added.cert)
  await retired
  expect((await exchange(server.port, old)).status).toBe(401)
  expect((await exchange(server.port, { ...old, session })).status).toBe(401)
  expect((await exchange(server.port, fresh)).status).toBe(200)
  const published = async () =>
    (await server.ask('/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication', { client: fresh })).json().data
  await expect.poll(published, patiently).toMatchObject({ 'client-ca-file': expect.stringContaining(added.cert) })
})

it('reloads --requestheader-client-ca-file', async () => {
  const [first, second] = [await createCa('first', { nowMs }), await createCa('second', { nowMs })]
  const [before, after] = [await adminOf(first), await adminOf(second)]
  host.write('proxies/ca.crt', first.cert)
  const server = await start('--requestheader-client-ca-file=/proxies/ca.crt', '--requestheader-username-headers=X-Remote-User')
  const statusOf = async (client: KeyPair) => (await server.ask('/api', { client, headers: { 'x-remote-user': 'jane' } })).status
  expect([await statusOf(before), await statusOf(after)]).toEqual([200, 401])
  host.write('proxies/ca.crt', second.cert)
  await expect.poll(() => statusOf(after), patiently).toBe(200)
  expect([await statusOf(before), await statusOf(host.admin)]).toEqual([401, 200])
})

it('reloads --tls-sni-cert-key', async () => {
  const issuer = await createCa('serving', { nowMs })
  const writePair = async (commonName: string): Promise<void> => {
    const { cert, key } = await createLeaf(issuer, { commonName, dnsNames: ['api.test'], usages: ['server'], nowMs })
    host.write('sni/tls.crt', cert)
    host.write('sni/tls.key', key)
  }
  await writePair('first')
  const { port } = await start('--tls-sni-cert-key=/sni/tls.crt,/sni/tls.key')
  const subject = async () => (await exchange(port, { servername: 'api.test' })).subject
  expect(await subject()).toBe('first')
  await writePair('second')
  await expect.poll(subject, patiently).toBe('second')
})
