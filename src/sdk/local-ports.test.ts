/** Tests which programs on this machine a cluster reaches, by each kind of address that an object can have. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { resources } from '../client/resources.js'
import { fileWith } from '../copy/read/testdata/files.js'
import { createCa, createLeaf } from '../pki/certificates.js'
import { startCluster } from './cluster.js'
import type { ClusterOptions } from './options.js'

const metadata = { namespace: 'default', name: 'backend' }
const labels = { app: 'backend' }
const soon = { timeout: 15_000, interval: 20 }
const nowMs = Date.now()
const ca = await createCa('backends', { nowMs })
const leaf = await createLeaf(ca, { commonName: 'backend', usages: ['server'], dnsNames: ['backend.default.svc'], nowMs })

async function start(optionsFor: (port: number) => ClusterOptions = () => ({})) {
  const seen = { connections: 0 }
  const server = createServer(leaf, (_, response) => response.end('{"resources":[]}')).on('connection', () => seen.connections++)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const cluster = await startCluster(optionsFor(port))
  onTestFinished(async () => {
    await cluster.stop()
    server.close().closeAllConnections()
  })
  const { client } = cluster
  async function addPod(spec: object = {}): Promise<void> {
    const containers = [{ name: 'main', image: 'backend' }]
    await client.resource(resources.pods).create({ metadata: { ...metadata, labels }, spec: { containers, ...spec } })
    await client.resource(resources.services).create({ metadata, spec: { selector: labels, ports: [{ port }] } })
  }
  const addExternalName = () =>
    client.resource(resources.services).create({ metadata, spec: { type: 'ExternalName', externalName: 'localhost' } })
  async function expectApiService(tls: object, message: string): Promise<void> {
    const apiServices = client.resource(resources.apiServices)
    const spec = {
      service: { ...metadata, port },
      group: 'example.com',
      version: 'v1',
      groupPriorityMinimum: 1,
      versionPriority: 1,
      ...tls,
    }
    await apiServices.create({ metadata: { name: 'v1.example.com' }, spec })
    await vi.waitFor(
      async () => expect((await apiServices.get('', 'v1.example.com')).status?.conditions?.[0]?.message).toContain(message),
      soon,
    )
  }
  const expectProxy = (path: string, text: string) =>
    vi.waitFor(async () => {
      const { body } = await client.raw({ method: 'GET', path: `/api/v1/${path}:${port}/proxy/` })
      expect(Buffer.from(body).toString()).toContain(text)
    }, soon)
  return { seen, nextStep: `add ${port} to the option allowLocalPorts`, addPod, addExternalName, expectApiService, expectProxy }
}

type Started = Awaited<ReturnType<typeof start>>
const listed = (port: number): ClusterOptions => ({ allowLocalPorts: [port] })

describe.each(['namespaces/default/pods/https:backend', 'namespaces/default/services/https:backend', 'nodes/https:node-1'])(
  'the proxy of %s',
  (path) => {
    it('does not reach a port that is not listed', async () => {
      const { seen, nextStep, addPod, expectProxy } = await start()
      await addPod()
      await expectProxy(path, nextStep)
      expect(seen.connections).toBe(0)
    })

    it('reaches a listed port', async () => {
      const { addPod, expectProxy } = await start(listed)
      await addPod()
      await expectProxy(path, 'resources')
    })
  },
)

describe.each<[string, ClusterOptions, (started: Started) => Promise<unknown>]>([
  ['a pod', {}, ({ addPod }) => addPod()],
  ['a pod with IPv6', { ipFamily: 'ipv6' }, ({ addPod }) => addPod()],
  ['a pod on the host network', {}, ({ addPod }) => addPod({ hostNetwork: true })],
  ['the external name localhost', {}, ({ addExternalName }) => addExternalName()],
])('an APIService that leads to %s', (_, options, addBackend) => {
  it('does not reach a server that it would not verify', async () => {
    const started = await start(() => options)
    await addBackend(started)
    await started.expectApiService({ insecureSkipTLSVerify: true }, started.nextStep)
    expect(started.seen.connections).toBe(0)
  })

  it.each([
    ['on a listed port', listed, { insecureSkipTLSVerify: true }],
    ['that its caBundle verifies', () => ({}), { caBundle: btoa(ca.cert) }],
  ])('reaches a server %s', async (_, optionsFor, tls) => {
    const started = await start((port) => ({ ...options, ...optionsFor(port) }))
    await addBackend(started)
    await started.expectApiService(tls, 'all checks passed')
    expect(started.seen.connections).toBeGreaterThan(0)
  })
})

describe('a copy', () => {
  const from = () => fileWith({ apiVersion: 'v1', kind: 'ServiceAccount', metadata })

  it('does not reach a server that a caBundle verifies', async () => {
    const { seen, nextStep, addPod, expectApiService } = await start(() => ({ from: from() }))
    await addPod()
    await expectApiService({ caBundle: btoa(ca.cert) }, nextStep)
    expect(seen.connections).toBe(0)
  })

  it('reaches it on a listed port', async () => {
    const { seen, addPod, expectApiService } = await start((port) => ({ from: from(), ...listed(port) }))
    await addPod()
    await expectApiService({ caBundle: btoa(ca.cert) }, 'all checks passed')
    expect(seen.connections).toBeGreaterThan(0)
  })
})

it.each([[[0]], [[65_536]], [['80']], [80]])('rejects allowLocalPorts: %j', async (allowLocalPorts) => {
  await expect(startCluster({ allowLocalPorts } as never)).rejects.toThrow('allowLocalPorts')
})
