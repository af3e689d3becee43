import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Service } from '../../../api/types/core-v1.js'
import type { Ingress } from '../../../api/types/networking-v1.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { isMisspelled } from './nearest-workload.js'
import { serviceSelector } from './service-selector.js'
import { ingressOf, serviceOf } from './testdata/objects.js'

let patient: Patient
const create = {
  service: (service: Service) => patient.client.resource(resources.services).create(service),
  ingress: (ingress: Ingress) => patient.client.resource(resources.ingresses).create(ingress),
  deployment: (...parts: Parameters<typeof deploymentOf>) => patient.client.resource(resources.deployments).create(deploymentOf(...parts)),
}
const causeOf = async (name: string) => (await patient.findings(serviceSelector)).find(({ about }) => about[0]?.name === name)?.cause

beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('a healthy cluster has no findings', async () => {
  await create.deployment('fine', 1)
  await create.service(serviceOf('fine'))
  await create.deployment('asleep', 0)
  await create.service(serviceOf('asleep'))
  await patient.clock.advance(120_000)
  expect((await patient.diagnosis([serviceSelector])).causes).toEqual([])
})

test('a selector that misses a workload names the label that differs', async () => {
  await create.deployment('web', 1, { labels: { app: 'webb', tier: 'front' } })
  await create.service(serviceOf('web', { selector: { app: 'web', tier: 'front' } }))
  expect(await causeOf('web')).toBe('Service default/web selects app=web, but Deployment default/web labels its pods app=webb')
})

test('a wrong key, a misspelled value and a surplus label are detected even if the names differ', async () => {
  await create.deployment('checkout', 1, { labels: { 'app.kubernetes.io/name': 'checkout' } })
  await patient.clock.advance(2_000)
  await create.service(serviceOf('checkout-http', { selector: { app: 'checkout' } }))
  await create.service(serviceOf('checkout-typo', { selector: { 'app.kubernetes.io/name': 'chekout' } }))
  await create.service(serviceOf('checkout-more', { selector: { 'app.kubernetes.io/name': 'checkout', tier: 'back' } }))
  const ending = 'but Deployment default/checkout'
  expect(await causeOf('checkout-http')).toContain(`selects app=checkout, ${ending} labels its pods app.kubernetes.io/name=checkout`)
  expect(await causeOf('checkout-typo')).toContain(`${ending} labels its pods app.kubernetes.io/name=checkout`)
  expect(await causeOf('checkout-more')).toContain(`selects tier=back, ${ending} does not set that label on its pods`)
})

test('an empty Service for standbys is not reported, because operators label running pods', async () => {
  await create.deployment('db', 0, { labels: { app: 'db' } })
  await patient.client.resource(resources.pods).create(podOf('db-0', { labels: { app: 'db', role: 'primary' } }))
  await create.service(serviceOf('db-standby', { selector: { app: 'db', role: 'standby' } }))
  expect(await causeOf('db-standby')).toBeUndefined()
})

test('a Service that selects nothing is reported only if it is in use, and after a delay', async () => {
  await create.service(serviceOf('left-over'))
  await create.service(serviceOf('used'))
  await create.ingress(ingressOf('shop', { service: 'used' }))
  expect(await causeOf('used')).toBeUndefined()
  await patient.clock.advance(61_000)
  expect(await causeOf('used')).toBe(
    'Service default/used, which Ingress default/shop uses, has no pods: no pod in its namespace matches app=used, and there is no Deployment used',
  )
  const leftOver = (await patient.findings(serviceSelector)).find(({ about }) => about[0]?.name === 'left-over')
  expect(leftOver?.isLatent).toBe(true)
})

test.each([
  ['webb', 'web', true],
  ['Frontend', 'frontend', true],
  ['frontnd', 'frontend', true],
  ['api', 'app', false],
  ['shop-v1', 'shop-v2', false],
  ['blue', 'green', false],
])('%s is a misspelling of %s: %s', (a, b, expected) => expect(isMisspelled(a, b)).toBe(expected))
