import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ValidatingWebhook } from '../../../api/types/admissionregistration-v1.js'
import type { Service } from '../../../api/types/core-v1.js'
import { createCa, createLeaf } from '../../../pki/certificates.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { checks } from '../checks.js'
import { webhooks } from './webhooks.js'

const settledMs = 180_000
const yearMs = 365 * 24 * 3600 * 1000

/** Stands in for the simulated pods. The doctor only checks that it has a certificate from the caBundle. */
const server = createServer({}, (socket) => socket.destroy())
let patient: Patient
let caBundle: string
const authority = async (nowMs: number) => Buffer.from((await createCa('ca', { nowMs, days: 360 })).cert).toString('base64')
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  patient = await startPatient()
  // The doctor uses the virtual clock, and TLS the real one.
  const validity = { nowMs: Math.min(patient.clock.now(), Date.now()), days: 36_500 }
  const ca = await createCa('ca', validity)
  caBundle = btoa(ca.cert)
  server.setSecureContext(await createLeaf(ca, { commonName: 'server', usages: ['server'], dnsNames: ['server.default.svc'], ...validity }))
  // Nothing is called: the rules are about a resource that the tests do not touch.
  await patient.client.resource(resources.pods).create(podOf('server'))
  for (const name of ['server', 'empty']) await patient.client.resource(resources.services).create(serviceOf(name))
})
afterAll(async () => {
  await patient.stop()
  server.close()
})

function serviceOf(name: string): Service {
  const targetPort = (server.address() as AddressInfo).port
  return { metadata: { name, namespace: 'default' }, spec: { selector: { app: name }, ports: [{ port: 443, targetPort }] } }
}

function webhookOf(service: string, parts: Partial<ValidatingWebhook> = {}): ValidatingWebhook {
  return {
    name: 'judge.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: { caBundle, service: { namespace: 'default', name: service } },
    rules: [{ apiGroups: ['batch'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['cronjobs'] }],
    ...parts,
  }
}

async function found(webhook: ValidatingWebhook) {
  const configurations = patient.client.resource(resources.validatingWebhookConfigurations)
  await configurations.create({ metadata: { name: 'policy' }, webhooks: [webhook] })
  const early = await patient.findings(webhooks)
  await patient.clock.advance(settledMs)
  const findings = await patient.findings(webhooks)
  await configurations.delete('', 'policy')
  return { early, findings }
}

test('a webhook whose Service has a ready pod is not reported', async () => {
  expect((await found(webhookOf('server'))).findings).toEqual([])
})

test('a webhook without a Service is reported unless it was just installed', async () => {
  const { early, findings } = await found(webhookOf('gone'))
  expect(early).toEqual([])
  expect(findings.map(({ cause }) => cause)).toEqual([
    'ValidatingWebhookConfiguration policy rejects CREATE, UPDATE requests for cronjobs: Service default/gone does not exist',
  ])
  expect(findings[0]?.evidence).toEqual([
    'webhook judge.example.com (failurePolicy Fail): CREATE, UPDATE requests for cronjobs in all namespaces',
  ])
})

test('a Service without ready pods is attributed to its backend, and is only a risk with failurePolicy Ignore', async () => {
  const { findings } = await found(webhookOf('empty', { failurePolicy: 'Ignore' }))
  expect(findings).toMatchObject([{ cause: expect.stringContaining('Service default/empty has no ready pods'), isRisk: true }])
  expect(findings[0]?.because).toEqual([{ kind: 'Service', namespace: 'default', name: 'empty' }])
})

test('a webhook that matches new pods in its own namespace is reported as unable to recover', async () => {
  const { findings } = await found(
    webhookOf('empty', { rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }] }),
  )
  expect(findings[0]?.evidence[1]).toContain('its own pods cannot be recreated')
})

test('a caBundle that is empty or has expired is named', async () => {
  const service = { namespace: 'default', name: 'server' }
  const empty = await found(webhookOf('server', { clientConfig: { service } }))
  expect(empty.findings[0]?.cause).toContain('its caBundle is empty')
  const expired = await found(webhookOf('server', { clientConfig: { service, caBundle: await authority(patient.clock.now() - yearMs) } }))
  expect(expired.findings[0]?.cause).toMatch(/its caBundle expired on \d{4}-\d\d-\d\d$/)
})

test('a wildcard for subresources is pointed out', async () => {
  const rules = [{ apiGroups: ['batch'], apiVersions: ['v1'], operations: ['UPDATE' as const], resources: ['cronjobs/*'] }]
  const { findings } = await found(webhookOf('gone', { rules }))
  expect(findings[0]?.evidence[1]).toContain('cronjobs/* also matches subresources')
})

test('a stale caBundle is read from a failed call, and counts only while something fails because of it', async () => {
  const configurations = patient.client.resource(resources.validatingWebhookConfigurations)
  await configurations.create({ metadata: { name: 'stale' }, webhooks: [webhookOf('server', { name: 'stale.example.com' })] })
  await patient.client.resource(resources.events).create({
    metadata: { name: 'failed', namespace: 'default' },
    involvedObject: { kind: 'ReplicaSet', namespace: 'default', name: 'web' },
    message: 'failed calling webhook "stale.example.com": failed to call webhook: x509: certificate signed by unknown authority',
  })
  expect(await patient.findings(webhooks)).toMatchObject([{ cause: expect.stringContaining('its caBundle does not contain the CA') }])
  expect((await patient.diagnosis([webhooks])).causes).toEqual([])
  await configurations.delete('', 'stale')
})

test('a webhook that blocks its own Deployment is the only root cause', async () => {
  await patient.client.resource(resources.services).create(serviceOf('gate'))
  const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE' as const], resources: ['pods'] }]
  const configuration = { metadata: { name: 'doorman' }, webhooks: [webhookOf('gate', { rules })] }
  await patient.client.resource(resources.validatingWebhookConfigurations).create(configuration)
  await patient.clock.advance(2_000)
  for (const name of ['gate', 'hello']) await patient.client.resource(resources.deployments).create(deploymentOf(name, 1))
  await patient.clock.advance(70_000)
  expect((await patient.diagnosis(checks, 'default')).causes.filter(({ isRisk }) => !isRisk)).toMatchObject([
    { cause: expect.stringMatching(/doorman .* blocks the creation of its own pods$/), commands: [expect.stringContaining('"NotIn"')] },
  ])
})
