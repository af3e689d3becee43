import { createServer as createPlainServer, type Server } from 'node:net'
import type { AddressInfo } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createCa, createLeaf, type KeyPair } from '../../pki/certificates.js'
import { type Connection, connection } from './connection.js'
import { fakeHost } from '../testdata/fake-view.js'

const nowMs = Date.now()
const yearMs = 365 * 86_400_000
let ca: KeyPair
let otherCa: KeyPair
const servers: Server[] = []

beforeAll(async () => {
  ;[ca, otherCa] = await Promise.all([createCa('kubernetes', { nowMs: nowMs - 3 * yearMs }), createCa('other', { nowMs })])
})
afterAll(() => {
  for (const server of servers) server.close()
})

/** Starts a loopback server with this certificate, and returns its URL. */
async function serve(leaf: KeyPair | undefined): Promise<string> {
  const server = leaf
    ? createTlsServer(leaf, (socket) => socket.on('error', () => undefined))
    : createPlainServer((socket) => socket.destroy())
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const leafOf = (options: { nowMs: number; ipAddresses?: string[] }) =>
  createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], ipAddresses: ['127.0.0.1'], ...options })

const causeOf = async (server: string, more: { ca?: string; cert?: string } = {}) => {
  const [finding] = await connection.run({ server, ca: ca.cert, insecureSkipVerify: false, nowMs, behind: [], ...more })
  return finding?.cause
}

test('each kind of connection failure has its own cause', async () => {
  const closed = await serve(undefined)
  expect(await causeOf(closed)).toMatch(/^127\.0\.0\.1:\d+ closes every connection$/)
  const gone = servers.pop()
  await new Promise((resolve) => gone?.close(resolve))
  expect(await causeOf(closed)).toMatch(/^nothing is listening at 127\.0\.0\.1:\d+$/)
  expect(await causeOf('https://api.invalid:6443')).toBe("the API server's hostname api.invalid does not resolve")
})

test('a wrong server is distinguished from a slow one', async () => {
  const good = await serve(await leafOf({ nowMs }))
  expect(await causeOf(good)).toContain('accepts connections but does not respond')
  expect(await causeOf(good, { ca: otherCa.cert })).toContain(
    'belongs to a different cluster: its certificate is not signed by the CA in the kubeconfig',
  )
  expect(await causeOf(await serve(await leafOf({ nowMs: nowMs - 2 * yearMs })))).toContain('serving certificate')
  expect(await causeOf(await serve(await leafOf({ nowMs, ipAddresses: ['192.0.2.7'] })))).toContain(
    "the API server's certificate is not valid for",
  )
})

test('a client certificate that has expired is the cause, whatever the server does', async () => {
  const { cert } = await createLeaf(ca, { commonName: 'admin', usages: ['client'], nowMs: nowMs - 2 * yearMs })
  expect(await causeOf('https://127.0.0.1:1', { cert })).toBe('the client certificate in the kubeconfig has expired')
})

test('the advice for an expired certificate fits the cluster', async () => {
  const { cert } = await createLeaf(ca, { commonName: 'admin', usages: ['client'], nowMs: nowMs - 2 * yearMs })
  const commandsFor = async (local: Connection['local']) => {
    const [finding] = await connection.run({ server: 'https://127.0.0.1:1', cert, insecureSkipVerify: false, nowMs, behind: [], local })
    return finding?.commands
  }
  expect(await commandsFor({ cluster: 'dev', hosts: [] })).toEqual(['quorate up dev'])
  expect(await commandsFor({ cluster: 'lab', hosts: [fakeHost('cp-1', {})] })).toEqual(['quorate kubeconfig lab --merge'])
  expect(await commandsFor({ hosts: [] })).toBeUndefined()
})
