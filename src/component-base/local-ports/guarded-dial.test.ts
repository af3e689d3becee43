import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { serviceNameLabel } from '../../api/well-known.js'
import { createCa, createLeaf, type KeyPair } from '../../pki/certificates.js'
import { guardedDial, type SimulatedNetwork, verifiedDial } from './guarded-dial.js'

const podIp = '192.0.2.1'
const closed = /^127\.0\.0\.1:\d+ is a port of your machine.*, open it$/
const untrusted = { isOpen: () => false, howToOpen: () => 'open it', trustsCaBundles: false }

async function listen(server: Server = createServer((socket) => socket.end()), address = '127.0.0.1') {
  const seen = { connections: 0 }
  server.on('connection', () => seen.connections++).listen(0, address)
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, seen, server }
}

function networkWith(objects: Record<string, object[]> = {}, others: Partial<SimulatedNetwork> = {}): SimulatedNetwork {
  return {
    route: (host) => (host.startsWith('192.0.2.') ? '127.0.0.1' : host),
    localPorts: { isOpen: () => false, howToOpen: () => 'open it', trustsCaBundles: true },
    list: async ({ resource }) => (objects[resource] ?? []) as never,
    ...others,
  }
}

async function portOf(opening: Promise<Socket>): Promise<number | undefined> {
  const socket = await opening
  const port = socket.remotePort
  socket.destroy()
  return port
}

it.each([podIp, '127.0.0.1', 'localhost', '::1', '::ffff:127.0.0.1', '0.0.0.0'])(
  'opens no connection to a closed port at %s',
  async (host) => {
    const { port, seen } = await listen()
    await expect(guardedDial(networkWith())(host, port)).rejects.toThrow(`:${port} is a port of your machine`)
    expect(seen.connections).toBe(0)
  },
)

it('connects to an open port', async () => {
  const { port } = await listen()
  const localPorts = { isOpen: (each: number) => each === port, howToOpen: () => 'open it', trustsCaBundles: true }
  expect(await portOf(guardedDial(networkWith({}, { localPorts }))(podIp, port))).toBe(port)
})

it('connects to any port of the node whose pods are local processes, and of no other node', async () => {
  const { port } = await listen()
  const dial = guardedDial(
    networkWith({}, { localPorts: { isOpen: () => false, howToOpen: () => 'open it', trustsCaBundles: true, processNode: '192.0.2.31' } }),
  )
  expect(await portOf(dial('192.0.2.31', port))).toBe(port)
  await expect(dial(podIp, port)).rejects.toThrow(closed)
})

it('connects a caller that verifies the server to any port', async () => {
  const { port } = await listen()
  expect(await portOf(verifiedDial(networkWith())(podIp, port))).toBe(port)
})

it("connects it only to an open port if the caBundles are not the user's own", async () => {
  const [open, other] = [await listen(), await listen()]
  const dial = verifiedDial(networkWith({}, { localPorts: { ...untrusted, isOpen: (port) => port === open.port } }))
  expect(await portOf(dial(podIp, open.port))).toBe(open.port)
  await expect(dial(podIp, other.port)).rejects.toThrow('closed to a copy and to a restore without --trust')
  expect(other.seen.connections).toBe(0)
})

it('guards the connections that a tunnel does not take', async () => {
  const { port } = await listen()
  const tunnel: SimulatedNetwork['tunnel'] = (host, _, direct) =>
    host === '198.51.100.1' ? Promise.reject(new Error('tunneled')) : direct(host, port)
  const dial = guardedDial(networkWith({}, { tunnel }))
  await expect(dial('198.51.100.1', port)).rejects.toThrow('tunneled')
  await expect(dial(podIp, port)).rejects.toThrow(closed)
})

describe.runIf(process.platform === 'linux')('a host name (only Linux listens on 127.0.0.2)', () => {
  // The test's server on the second loopback address stands for another machine.
  const remote = { address: '127.0.0.2', family: 4 }
  const local = { address: '127.0.0.1', family: 4 }
  const isLocal = (address: string): boolean => address === local.address

  it('is not resolved again after its addresses were checked', async () => {
    const { port } = await listen(undefined, remote.address)
    const resolve = vi.fn().mockResolvedValueOnce([remote]).mockResolvedValue([local])
    const socket = await guardedDial(networkWith(), { resolve, isLocal })('localhost', port)
    onTestFinished(() => void socket.destroy())
    expect(socket.remoteAddress).toBe(remote.address)
    expect(resolve.mock.calls).toEqual([['localhost']])
  })

  it('is rejected if any of its addresses belongs to this machine', async () => {
    const { port, seen } = await listen(undefined, remote.address)
    const dial = guardedDial(networkWith(), { resolve: async () => [remote, local], isLocal })
    await expect(dial('localhost', port)).rejects.toThrow(closed)
    expect(seen.connections).toBe(0)
  })
})

describe('a server in place of a pod', async () => {
  const nowMs = Date.now()
  const [ca, otherCa] = await Promise.all([createCa('hooks', { nowMs }), createCa('hooks', { nowMs })])
  const leafOf = (issuer: KeyPair, name = 'hook.ns.svc') =>
    createLeaf(issuer, { commonName: name, usages: ['server'], dnsNames: [name], nowMs })
  const leaf = await leafOf(ca)
  const serve = (pair: KeyPair) => listen(createTlsServer(pair, (socket) => socket.on('error', () => undefined).end()))
  const service = { namespace: 'ns', name: 'hook' }
  const clientConfig = { service, caBundle: btoa(ca.cert) }
  const webhookWith = (config: object) => ({ validatingwebhookconfigurations: [{ webhooks: [{ clientConfig: config }] }] })
  const slices = (port: number, namespace = 'ns', name = 'hook') => ({
    endpointslices: [{ metadata: { namespace, labels: { [serviceNameLabel]: name } }, ports: [{ port }] }],
  })
  const dialWith = (objects: Record<string, object[]>, port: number) => portOf(guardedDial(networkWith(objects))(podIp, port))

  it.each([
    ['a validating webhook', webhookWith(clientConfig)],
    ['a mutating webhook', { mutatingwebhookconfigurations: [{ webhooks: [{ clientConfig }] }] }],
    ['an APIService', { apiservices: [{}, { spec: clientConfig }] }],
    ['a conversion webhook', { customresourcedefinitions: [{ spec: {} }, { spec: { conversion: { webhook: { clientConfig } } } }] }],
    ["a webhook that pins the server's own certificate", webhookWith({ service, caBundle: btoa(leaf.cert) })],
  ])('is reached if the caBundle of %s verifies it', async (_, objects) => {
    const { port } = await serve(leaf)
    expect(await dialWith({ ...objects, ...slices(port) }, port)).toBe(port)
  })

  it("gets no handshake if the caBundles are not the user's own", async () => {
    const { port, seen } = await serve(leaf)
    const dial = guardedDial(networkWith({ ...webhookWith(clientConfig), ...slices(port) }, { localPorts: untrusted }))
    await expect(dial(podIp, port)).rejects.toThrow(closed)
    expect(seen.connections).toBe(0)
  })

  it('is reached by a host name', async () => {
    const { port } = await serve(leaf)
    const dial = guardedDial(networkWith({ ...webhookWith(clientConfig), ...slices(port) }))
    expect(await portOf(dial('localhost', port))).toBe(port)
  })

  it('is reached through an ExternalName Service only on the port that the webhook names', async () => {
    const { port } = await serve(leaf)
    const services = [{ metadata: service, spec: { type: 'ExternalName' } }]
    expect(await dialWith({ services, ...webhookWith({ ...clientConfig, service: { ...service, port } }) }, port)).toBe(port)
    await expect(dialWith({ services, ...webhookWith(clientConfig) }, port)).rejects.toThrow(closed)
  })

  it.each<[string, () => Promise<{ port: number }>]>([
    ['has a certificate of another CA with the same name', async () => serve(await leafOf(otherCa))],
    [
      'appends the CA to a certificate of another CA',
      async () => serve(await leafOf(otherCa).then((own) => ({ ...own, cert: own.cert + ca.cert }))),
    ],
    ['has a certificate for another name', async () => serve(await leafOf(ca, 'localhost'))],
    [
      'does not speak TLS',
      () =>
        listen(
          createServer((socket) =>
            socket
              .on('error', () => undefined)
              .resume()
              .end('hello'),
          ),
        ),
    ],
  ])('is not reached if it %s', async (_, start) => {
    const { port } = await start()
    await expect(dialWith({ ...webhookWith(clientConfig), ...slices(port) }, port)).rejects.toThrow(closed)
  })

  it.each<[string, (port: number) => Record<string, object[]>]>([
    ['has no caBundle', (port) => ({ ...webhookWith({ service }), ...slices(port) })],
    ['has a placeholder as its caBundle', (port) => ({ ...webhookWith({ service, caBundle: 'Cg==' }), ...slices(port) })],
    ['leads to another port', (port) => ({ ...webhookWith(clientConfig), ...slices(port + 1) })],
    ['has another Service', (port) => ({ ...webhookWith(clientConfig), ...slices(port, 'ns', 'other') })],
    ['has a Service in another namespace', (port) => ({ ...webhookWith(clientConfig), ...slices(port, 'other') })],
  ])('gets no handshake if the webhook %s', async (_, objectsFor) => {
    const { port, seen } = await serve(leaf)
    await expect(dialWith(objectsFor(port), port)).rejects.toThrow(closed)
    expect(seen.connections).toBe(0)
  })

  it('is reported as refusing the connection if it does not run', async () => {
    const { port, server } = await listen()
    await once(server.close(), 'close')
    await expect(dialWith({ ...webhookWith(clientConfig), ...slices(port) }, port)).rejects.toThrow(`ECONNREFUSED 127.0.0.1:${port}`)
  })
})
