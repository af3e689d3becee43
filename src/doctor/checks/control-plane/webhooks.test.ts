import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ValidatingWebhook } from '../../../api/types/admissionregistration-v1.js'
import type { Service } from '../../../api/types/core-v1.js'
import { createAuthority } from '../../../pki/certificates.js'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { webhooks } from './webhooks.js'

const settledMs = 180_000
const yearMs = 365 * 24 * 3600 * 1000

let patient: Patient
let caBundle: string
const authority = async (nowMs: number) => Buffer.from((await createAuthority('ca', { nowMs, days: 360 })).cert).toString('base64')
beforeAll(async () => {
  patient = await startPatient()
  caBundle = await authority(patient.clock.now())
  // Nothing is called: the rules are about a resource that the tests do not touch.
  await patient.client.resource(resources.pods).create(podOf('server'))
  for (const name of ['server', 'empty']) await patient.client.resource(resources.services).create(serviceOf(name))
})
afterAll(() => patient.stop())

function serviceOf(name: string): Service {
  return { metadata: { name, namespace: 'default' }, spec: { selector: { app: name }, ports: [{ port: 443, targetPort: 8443 }] } }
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

test('a webhook whose Service has a ready pod is no finding', async () => {
  expect((await found(webhookOf('server'))).findings).toEqual([])
})

test('a webhook without a Service refuses what it matches; right after its installation that is no fault', async () => {
  const { early, findings } = await found(webhookOf('gone'))
  expect(early).toEqual([])
  expect(findings.map(({ cause }) => cause)).toEqual([
    'ValidatingWebhookConfiguration policy rejects CREATE, UPDATE requests for cronjobs: Service default/gone does not exist',
  ])
  expect(findings[0]?.evidence).toEqual([
    'webhook judge.example.com (failurePolicy Fail): CREATE, UPDATE requests for cronjobs in all namespaces',
  ])
})

test('a Service without ready pods is put down to what should be behind it; failurePolicy Ignore makes it a risk', async () => {
  const { findings } = await found(webhookOf('empty', { failurePolicy: 'Ignore' }))
  expect(findings).toMatchObject([{ cause: expect.stringContaining('Service default/empty has no ready pods'), isRisk: true }])
  expect(findings[0]?.because).toEqual([{ kind: 'Service', namespace: 'default', name: 'empty' }])
})

test('a webhook that judges new pods of its own namespace cannot be brought back, and says so', async () => {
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
