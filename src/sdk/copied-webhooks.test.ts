/** A copy has the webhooks of its source, but none of their servers. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { resources } from '../client/resources.js'
import { exported, fileWith } from '../copy/read/testdata/files.js'
import { startCluster } from './cluster.js'
import type { ClusterOptions } from './options.js'

const labels = { app: 'web' }
const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'web' }] } }
const spec = { replicas: 1, selector: { matchLabels: labels }, template }
const named = (name: string) => ({ namespace: 'default', name })

function configuration(type: string, resource: string, fields: object = {}) {
  const rules = [{ apiGroups: ['*'], apiVersions: ['*'], resources: [resource], operations: ['*'] }]
  const webhook = { name: 'guard.example.com', clientConfig: { url: 'https://guard.invalid' }, rules, sideEffects: 'None', ...fields }
  const webhooks = [{ ...webhook, admissionReviewVersions: ['v1'] }]
  return exported('admissionregistration.k8s.io/v1', `${type}WebhookConfiguration`, 'guard', { webhooks })
}

async function copyOf(objects: object[], options: ClusterOptions = {}) {
  const items = [exported('apps/v1', 'Deployment', 'web', { spec }, { namespace: 'default' }), ...objects]
  const cluster = await startCluster({ from: fileWith({ apiVersion: 'v1', kind: 'List', items }), ...options })
  onTestFinished(() => cluster.stop())
  const { client } = cluster
  return {
    client,
    createSecret: () => client.resource(resources.secrets).create({ metadata: named('a') }),
    deploy: () => client.resource(resources.deployments).create({ metadata: named('new'), spec }),
  }
}

it.each([
  ['Validating', 'Fail'],
  ['Validating', 'Ignore'],
  ['Mutating', 'Fail'],
  ['Mutating', 'Ignore'],
])("a %s webhook with the policy %s stops a client's request, but no controller or node", async (type, failurePolicy) => {
  const { client, createSecret } = await copyOf([configuration(type, '*/*', { failurePolicy })], { nodes: [{ name: 'a', labels }] })
  await expect(createSecret()).rejects.toThrow(/cannot call webhook "guard.example.com".*permissive: true/)
  const statusOf = async () => (await client.resource(resources.deployments).get('default', 'web')).status
  await vi.waitFor(async () => expect(await statusOf()).toMatchObject({ readyReplicas: 1 }), 20_000)
})

const failingOpen = (clientConfig: object) => configuration('Mutating', '*', { failurePolicy: 'Ignore', clientConfig })

it("a managed control plane's mutating webhook that fails open stops a client", async () => {
  const { createSecret, deploy } = await copyOf([failingOpen({ url: 'https://127.0.0.1:23443/mutate' })])
  for (const request of [createSecret, deploy]) await expect(request()).rejects.toThrow('cannot call webhook')
})

it.each([
  ['a webhook for other objects', configuration('Validating', '*', { objectSelector: { matchLabels: { app: 'other' } } }), {}],
  ['any webhook in a permissive copy', configuration('Validating', '*'), { permissive: true }],
])('%s admits a client', async (_, object, options) => {
  const { createSecret, deploy } = await copyOf([object], options)
  await expect(Promise.all([createSecret(), deploy()])).resolves.toHaveLength(2)
})

it.each(['Validating', 'Mutating'])('a %s webhook for pods stops a new pod template, but no change of the replicas', async (type) => {
  const { client, deploy } = await copyOf([configuration(type, 'pods')])
  await expect(deploy()).rejects.toThrow('could deny or change its pods')
  await client.resource(resources.deployments).patch('default', 'web', { type: 'merge', body: { spec: { replicas: 2 } } })
  await vi.waitFor(async () => expect((await client.resource(resources.pods).list()).items).toHaveLength(2), 20_000)
})

it.each([true, false])('a mutating webhook that fails open stops a client only if its endpoint is ready (%s)', async (ready) => {
  const ports = [{ port: 443 }]
  const endpoints = [{ addresses: ['10.244.0.9'], conditions: { ready } }]
  const metadata = { namespace: 'default', labels: { 'kubernetes.io/service-name': 'injector' } }
  const { createSecret, deploy } = await copyOf([
    failingOpen({ service: named('injector') }),
    exported('v1', 'Service', 'injector', { spec: { ports } }, { namespace: 'default' }),
    exported('discovery.k8s.io/v1', 'EndpointSlice', 'injector', { addressType: 'IPv4', ports, endpoints }, metadata),
  ])
  const outcome = ready ? { reason: { message: expect.stringContaining('cannot call webhook') } } : { status: 'fulfilled' }
  expect(await Promise.allSettled([createSecret(), deploy()])).toMatchObject([outcome, outcome])
})

it('admits a client after it has deleted the configuration', async () => {
  const { client, createSecret } = await copyOf([configuration('Validating', '*')])
  await client.resource(resources.validatingWebhookConfigurations).delete('', 'guard')
  await expect(vi.waitFor(createSecret, 20_000)).resolves.toMatchObject({ metadata: named('a') })
})

it('does not start with a manifest that a webhook would have seen', async () => {
  const manifest = { apiVersion: 'v1', kind: 'Secret', metadata: named('a') }
  await expect(copyOf([configuration('Validating', 'secrets'), manifest])).rejects.toThrow(/Cannot apply Secret.*guard.example.com/)
})

it('applies a manifest in an existing namespace, although a webhook checks namespaces', async () => {
  const { client } = await copyOf([configuration('Validating', 'namespaces'), { apiVersion: 'v1', kind: 'Secret', metadata: named('a') }])
  await expect(client.resource(resources.secrets).get('default', 'a')).resolves.toMatchObject({ metadata: named('a') })
})

it.each([
  ["object.metadata.?annotations['example.com/check'].orValue('') == 'yes'", true],
  ["object.metadata.name == 'other'", false],
])('the condition %s counts as met: %s', async (expression, isMet) => {
  const { createSecret } = await copyOf([configuration('Validating', 'secrets', { matchConditions: [{ name: 'a', expression }] })])
  const isStopped = await createSecret().then(
    () => false,
    () => true,
  )
  expect(isStopped).toBe(isMet)
})
