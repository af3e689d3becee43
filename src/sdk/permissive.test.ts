/** Tests the patterns of charts that depend on their own pods running, on a strict and on a permissive cluster. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { KubeObject } from '../api/object.js'
import type { PodSpec } from '../api/types/core-v1.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { discover } from '../client/served-resources.js'
import { createCa, createLeaf } from '../pki/certificates.js'
import { startCluster } from './cluster.js'

const service = { namespace: 'default', name: 'backend', port: 443 }
const labels = { app: 'backend' }
const containers = [{ name: 'main', image: 'backend' }]
const mounting = [{ name: 'main', image: 'backend', volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }]
const needsSecret = { containers: mounting, volumes: [{ name: 'tls', secret: { secretName: 'tls' } }] }
const advice = '.*--runtime cri.*--permissive'
const soon = { timeout: 15_000, interval: 20 }

/** Listens on a free loopback port as the developer's server for the Service, and denies every request. */
async function developerServer() {
  const nowMs = Date.now()
  const ca = await createCa('hooks', { nowMs })
  const leaf = await createLeaf(ca, { commonName: 'hook', usages: ['server'], dnsNames: ['backend.default.svc'], nowMs })
  async function deny(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { uid } = JSON.parse(Buffer.concat(await message.toArray()).toString()).request
    response.end(JSON.stringify({ response: { uid, allowed: false, status: { message: 'not today' } } }))
  }
  const server = createServer(leaf, (message, response) => void deny(message, response))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const close = () => new Promise((resolve) => server.close(resolve).closeAllConnections())
  onTestFinished(async () => void (await close()))
  return { port: (server.address() as AddressInfo).port, caBundle: btoa(ca.cert), close }
}

async function start(permissive: boolean) {
  const cluster = await startCluster({ permissive })
  onTestFinished(() => cluster.stop())
  const { client } = cluster
  const server = await developerServer()
  const metadata = { namespace: 'default', name: 'backend' }
  const addPod = (spec: Partial<PodSpec> = {}) =>
    client.resource(resources.pods).create({ metadata: { ...metadata, labels }, spec: { containers, ...spec } })
  const addService = (spec: object = { selector: labels }) =>
    client.resource(resources.services).create({ metadata, spec: { ...spec, ports: [{ port: 443, targetPort: server.port }] } })
  async function addWebhook(caBundle?: string): Promise<void> {
    const rules = [{ operations: ['CREATE' as const], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }]
    const clientConfig = { service, ...(caBundle ? { caBundle } : {}) }
    const webhooks = [{ name: 'a.example.com', clientConfig, rules, sideEffects: 'None' as const, admissionReviewVersions: ['v1'] }]
    await client.resource(resources.validatingWebhookConfigurations).create({ metadata: { name: 'a' }, webhooks })
  }
  /** Creates Secrets until the status code, followed by the warning or the error, matches. */
  const expectCreate = (pattern: string) =>
    vi.waitFor(async () => {
      const body = Buffer.from(JSON.stringify({ metadata: { generateName: 'a' } }))
      const headers = { 'content-type': 'application/json' }
      const response = await client.raw({ method: 'POST', path: '/api/v1/namespaces/default/secrets', headers, body })
      const text = response.headers.warning ?? JSON.parse(Buffer.from(response.body).toString()).message
      expect(`${response.status} ${text}`).toMatch(new RegExp(pattern))
    }, soon)
  return { client, server, addPod, addService, addWebhook, expectCreate }
}

describe('an admission webhook whose pod is simulated', () => {
  it('fails with the address that was tried and the next steps', async () => {
    const { server, addPod, addService, addWebhook, expectCreate } = await start(false)
    await Promise.all([server.close(), addPod(), addService(), addWebhook(server.caBundle)])
    const upstream = '^500 Internal error occurred: failed calling webhook "a.example.com": .*connection refused'
    await expectCreate(`${upstream}. Pod default/backend is simulated.* tried 127.0.0.1:${server.port}${advice}`)
  })

  it('is not called without a caBundle', async () => {
    const { server, addPod, addService, addWebhook, expectCreate } = await start(false)
    await Promise.all([addPod(), addService(), addWebhook()])
    await expectCreate(`^500 .*allowLocalPorts.* is simulated.* leads to 127.0.0.1:${server.port}.*set the caBundle${advice}`)
  })

  it('names the simulation if the pod waits, but not if there is no pod', async () => {
    const { addPod, addService, addWebhook, expectCreate } = await start(false)
    await Promise.all([addService(), addWebhook()])
    await expectCreate('^500 .*no endpoints available for service "backend"$')
    await addPod(needsSecret)
    await expectCreate(`^500 .*no endpoints available .* is simulated and is not ready${advice}`)
  })

  it('is skipped with a warning from before its Service exists, if the cluster is permissive', async () => {
    const { server, addPod, addService, addWebhook, expectCreate } = await start(true)
    await addWebhook()
    await expectCreate('^201 .*skipped webhook .*a.example.com.*all nodes are simulated')
    await Promise.all([addPod(), addService()])
    // The server still listens, but an empty caBundle cannot verify it.
    await expectCreate(`^201 .*skipped webhook .*127.0.0.1:${server.port}`)
  })

  it("obeys the developer's server for as long as it runs, if the cluster is permissive", async () => {
    const { server, addPod, addService, addWebhook, expectCreate } = await start(true)
    await Promise.all([addPod(), addService(), addWebhook(server.caBundle)])
    await expectCreate('^400 .*denied the request: not today')
    await server.close()
    await expectCreate('^201 .*skipped webhook')
  })

  it("still fails if the developer's server has the wrong certificate", async () => {
    const { addPod, addService, addWebhook, expectCreate } = await start(true)
    await Promise.all([addPod(), addService(), addWebhook((await developerServer()).caBundle)])
    await expectCreate('^500 .*certificate')
  })
})

it('never skips or excuses a webhook whose pod is real', async () => {
  const { client, server, addPod, addService, addWebhook, expectCreate } = await start(true)
  await client.resource(resources.nodes).create({ metadata: { name: 'real' } })
  await Promise.all([server.close(), addPod({ nodeName: 'real' }), addService(), addWebhook(server.caBundle)])
  await expectCreate('^500 .*no endpoints available for service "backend"$')
  const status = {
    podIP: '10.244.9.9',
    conditions: [{ type: 'Ready', status: 'True' }],
    containerStatuses: [{ ...containers[0], containerID: 'containerd://1', imageID: '', ready: true, restartCount: 0 }],
  }
  await client.resource(resources.pods).patch('default', 'backend', { type: 'merge', body: { status } }, { subresource: 'status' })
  await expectCreate('^500 .*connection refused$')
})

it.each([false, true])('a conversion webhook whose pod is simulated (permissive: %s)', async (permissive) => {
  const { client, server, addPod, addService } = await start(permissive)
  await Promise.all([server.close(), addPod(), addService()])
  const schema = { openAPIV3Schema: { type: 'object' } }
  await client.resource(resources.customResourceDefinitions).create({
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema })),
      conversion: { strategy: 'Webhook', webhook: { clientConfig: { service }, conversionReviewVersions: ['v1'] } },
    },
  })
  const widgets = client.resource<KubeObject>({ group: 'example.com', version: 'v2', resource: 'widgets' })
  const create = () => widgets.create({ apiVersion: 'example.com/v2', kind: 'Widget', metadata: { generateName: 'a' } })
  const error = new RegExp(`conversion webhook for .* is simulated.* 127.0.0.1:${server.port}${advice}`)
  if (permissive) expect(await vi.waitFor(create, soon)).toMatchObject({ apiVersion: 'example.com/v2' })
  else await vi.waitFor(() => expect(create()).rejects.toThrow(error), soon)
})

it.each([
  [false, 'False', 503, advice],
  [true, 'True', 200, ''],
])('an aggregated API whose pod is simulated (permissive: %s)', async (permissive, available, discoveryStatus, nextSteps) => {
  const { client, server, addPod, addService } = await start(permissive)
  await Promise.all([server.close(), addPod(), addService()])
  const spec = { service, group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true }
  await client.resource(resources.apiServices).create({ metadata: { name: 'v1.example.com' }, spec })
  const explanation = new RegExp(`is simulated.* 127.0.0.1:${server.port}${nextSteps}`)
  const widgets = client.resource({ group: 'example.com', version: 'v1', resource: 'widgets' })
  await vi.waitFor(() => expect(widgets.list()).rejects.toThrow(explanation), soon)
  const { status } = await client.resource(resources.apiServices).get('', 'v1.example.com')
  expect(status?.conditions).toMatchObject([{ status: available, message: expect.stringMatching(explanation) }])
  expect((await client.raw({ method: 'GET', path: '/apis/example.com/v1' })).status).toBe(discoveryStatus)
  expect((await discover(client)).failures.size).toBe(permissive ? 0 : 1)
})

describe.each<[string, Partial<PodSpec>]>([
  ['a volume', needsSecret],
  ['a projected source', { containers: mounting, volumes: [{ name: 'tls', projected: { sources: [{ configMap: { name: 'tls' } }] } }] }],
  [
    'a variable',
    { containers: [{ name: 'main', image: 'a', env: [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'settings', key: 'a' } } }] }] },
  ],
])('a pod that lacks the object for %s', (_, spec) => {
  it.each([
    [false, 'Pending', `not found. This pod is simulated${advice}`],
    [true, 'Running', 'starts without the data .* not found'],
  ])('has an event that explains it (permissive: %s)', async (permissive, phase, message) => {
    const clock = new VirtualClock()
    const { client, stop } = await startCluster({ permissive, clock })
    onTestFinished(stop)
    await clock.advance(1_000)
    await client.resource(resources.pods).create({ metadata: { namespace: 'default', name: 'a' }, spec: { containers, ...spec } })
    await clock.advance(5_000)
    expect((await client.resource(resources.pods).get('default', 'a')).status?.phase).toBe(phase)
    const { items } = await client.resource(resources.events).list({ namespace: 'default' })
    expect(items).toContainEqual(expect.objectContaining({ type: 'Warning', message: expect.stringMatching(new RegExp(message)) }))
  })
})
