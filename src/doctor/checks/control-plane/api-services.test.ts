import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { unavailableApis } from './api-services.js'
import { terminatingNamespaces } from './terminating-namespaces.js'

const settledMs = 240_000

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

const namespace = (name: string) => patient.client.resource(resources.namespaces).create({ metadata: { name } })

test('built-in APIs and promptly deleted namespaces are not reported', async () => {
  await namespace('short')
  await patient.client.resource(resources.namespaces).delete('', 'short')
  await patient.clock.advance(settledMs)
  expect(await patient.findings(unavailableApis)).toEqual([])
  expect(await patient.findings(terminatingNamespaces)).toEqual([])
})

test('a finalizer that blocks the deletion of a namespace is named', async () => {
  await namespace('kept')
  const metadata = { name: 'stubborn', namespace: 'kept', finalizers: ['example.com/backup'] }
  await patient.client.resource(resources.configMaps).create({ metadata })
  await patient.client.resource(resources.namespaces).delete('', 'kept')
  await patient.clock.advance(settledMs)
  const [finding] = await patient.findings(terminatingNamespaces)
  expect(finding?.cause).toMatch(
    /^namespace kept has been terminating for \w+: ConfigMap kept\/stubborn in it cannot be deleted: .* finalizer example.com\/backup/,
  )
})

test('terminating pods that block the deletion of a namespace are explained', async () => {
  await namespace('crowded')
  await patient.clock.advance(1_000)
  const { metadata, ...pod } = podOf('p')
  await patient.client
    .resource(resources.pods)
    .create({ ...pod, metadata: { ...metadata, namespace: 'crowded', finalizers: ['example.com/drain'] } })
  await patient.client.resource(resources.namespaces).delete('', 'crowded')
  await patient.clock.advance(settledMs)
  const found = await patient.findings(terminatingNamespaces)
  expect(found.map(({ cause }) => cause)).toContainEqual(
    expect.stringMatching(/^namespace crowded .*: it still contains 1 pod \(finalizers: example.com\/drain\)$/),
  )
  await patient.client.resource(resources.pods).patch('crowded', 'p', { type: 'merge', body: { metadata: { finalizers: null } } })
  await patient.clock.advance(60_000)
})

test('an aggregated API without a server explains namespaces stuck in Terminating', async () => {
  const spec = { group: 'metrics.k8s.io', version: 'v1beta1', groupPriorityMinimum: 100, versionPriority: 100, insecureSkipTLSVerify: true }
  const service = { namespace: 'kube-system', name: 'metrics-server' }
  await patient.client.resource(resources.apiServices).create({ metadata: { name: 'v1beta1.metrics.k8s.io' }, spec: { ...spec, service } })
  await patient.clock.advance(5_000)
  expect(await patient.findings(unavailableApis)).toEqual([])
  await namespace('stuck')
  await patient.client.resource(resources.namespaces).delete('', 'stuck')
  await patient.clock.advance(settledMs)
  const { causes } = await patient.diagnosis([unavailableApis, terminatingNamespaces])
  const api = causes.find(({ check }) => check === 'api-services')
  expect(api?.cause).toBe(
    'API metrics.k8s.io/v1beta1 is unavailable, so kubectl top and autoscalers have no metrics: Service kube-system/metrics-server does not exist',
  )
  expect(api?.leadsTo).toEqual([expect.stringMatching(/^namespace stuck has been terminating for .*its contents cannot be listed$/)])
})
