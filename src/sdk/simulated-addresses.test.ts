import { Socket } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { resources } from '../client/resources.js'
import { startCluster } from './cluster.js'

const webhookConfigurations = { group: 'admissionregistration.k8s.io', version: 'v1', resource: 'validatingwebhookconfigurations' }
const apiServices = { group: 'apiregistration.k8s.io', version: 'v1', resource: 'apiservices' }
const service = { namespace: 'default', name: 'backend', port: 443 }
const metadata = { namespace: 'default', name: 'backend' }
const ports = [{ port: 443, targetPort: 9443 }]

/** Replaces the dialer of every socket with one that records the target and fails, so that the test connects to nothing. */
function recordDials() {
  const dialed = new Set()
  const connect = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (options) {
    const { host, port } = [options].flat()[0]
    dialed.add(`${host}:${port}`)
    setImmediate(() => this.destroy(new Error('not dialed')))
    return this
  })
  onTestFinished(() => connect.mockRestore())
  return dialed
}

async function start(options = {}) {
  const cluster = await startCluster({ ...options, allowLocalPorts: [9443] })
  onTestFinished(() => cluster.stop())
  return cluster.client
}

async function runBackend(client, spec = {}) {
  const labels = { app: 'backend' }
  await client.resource(resources.services).create({ metadata, spec: { selector: labels, ports } })
  const containers = [{ name: 'main', image: 'backend' }]
  await client.resource(resources.deployments).create({
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers, ...spec } } },
  })
}

async function expectWebhookDial(client, dialed, target) {
  const rules = [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'] }]
  const webhook = { name: 'a.example.com', clientConfig: { service }, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }
  await client.resource(webhookConfigurations).create({ metadata: { name: 'a' }, webhooks: [webhook] })
  const create = () => client.resource(resources.secrets).create({ metadata: { namespace: 'default', generateName: 'a' } })
  await vi.waitFor(() => expect(create()).rejects.toThrow('not dialed'), 15_000)
  expect([...dialed]).toEqual([target])
}

it.each([
  ['on the pod network', {}, {}],
  ['on the host network', {}, { hostNetwork: true }],
  ['on a node without a pod CIDR', { controllers: ['*', '-node-ipam-controller'] }, {}],
])('calls a webhook on loopback when its simulated pod is %s', async (_, options, spec) => {
  const dialed = recordDials()
  const client = await start(options)
  await runBackend(client, spec)
  await expectWebhookDial(client, dialed, '127.0.0.1:9443')
})

it('calls an aggregated API server on loopback', async () => {
  const dialed = recordDials()
  const client = await start()
  await runBackend(client)
  const spec = { service, group: 'example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1, insecureSkipTLSVerify: true }
  await client.resource(apiServices).create({ metadata: { name: 'v1.example.com' }, spec })
  await vi.waitFor(() => expect([...dialed]).toEqual(['127.0.0.1:9443']), 15_000)
})

it('keeps an endpoint address that the user wrote and that no pod has', async () => {
  const dialed = recordDials()
  const client = await start()
  await client.resource(resources.services).create({ metadata, spec: { ports } })
  await client.resource(resources.endpoints).create({ metadata, subsets: [{ addresses: [{ ip: '192.0.2.9' }], ports: [{ port: 9443 }] }] })
  await expectWebhookDial(client, dialed, '192.0.2.9:9443')
})

it("calls a webhook on loopback when its endpoint is a kwok node's address", async () => {
  const dialed = recordDials()
  const client = await start()
  const status = { addresses: [{ type: 'ExternalIP', address: '192.0.2.9' }] }
  await client.resource(resources.nodes).create({ metadata: { name: 'a', annotations: { 'kwok.x-k8s.io/node': 'fake' } }, status })
  await client.resource(resources.services).create({ metadata, spec: { ports } })
  await client.resource(resources.endpoints).create({ metadata, subsets: [{ addresses: [{ ip: '192.0.2.9' }], ports: [{ port: 9443 }] }] })
  await expectWebhookDial(client, dialed, '127.0.0.1:9443')
})
