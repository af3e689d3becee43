import { afterAll, beforeAll, expect, test } from 'vitest'
import { viewCluster } from '../../reads/cluster-view.js'
import { diagnose } from '../../verdict/diagnose.js'
import { examine } from '../../findings/examination.js'
import { components } from '../../host/components.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { apiHealth } from './api-health.js'
import { mirrorPod } from './testdata/mirror-pod.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('a ready API server is not reported', async () => {
  expect(await patient.findings(apiHealth)).toEqual([])
})

test('an unreachable etcd is attributed to its pods', async () => {
  await patient.client.resource(resources.pods).create(mirrorPod('etcd', 'node-1'))
  const body = '[+]ping ok\n[-]etcd failed: reason withheld\n[+]informer-sync ok\nreadyz check failed\n'
  const view = viewCluster(patient.client, { nowMs: patient.clock.now() })
  const [finding] = await apiHealth.run(await takeSnapshot({ ...view, text: () => Promise.resolve({ status: 500, body }) }))
  expect(finding).toMatchObject({
    cause: 'the API server is not ready: it cannot reach etcd',
    because: expect.arrayContaining([{ kind: 'Pod', namespace: 'kube-system', name: 'etcd-node-1' }]) as unknown,
    evidence: ['[-]etcd failed: reason withheld'],
  })
})

test('the finding survives if pods cannot be listed', async () => {
  const view = viewCluster(patient.clientAs({ name: 'guest', groups: [] }), { nowMs: patient.clock.now() })
  const text = () => Promise.resolve({ status: 500, body: '[-]etcd failed: reason withheld\n' })
  expect(await apiHealth.run(await takeSnapshot({ ...view, text }))).toMatchObject([
    { cause: 'the API server is not ready: it cannot reach etcd' },
  ])
})

test.each([
  { name: 'runs without being ready explains', isRunning: true, checks: [components.id] },
  { name: 'is not running does not explain', isRunning: false, checks: [components.id, apiHealth.id] },
])("a host's API server that $name the failed checks", async ({ isRunning, checks }) => {
  const view = viewCluster(patient.client, { nowMs: patient.clock.now() })
  const text = () => Promise.resolve({ status: 500, body: '[-]poststarthook/crd-informer-synced failed: reason withheld\n' })
  const host = { node: 'cp-1', isOn: true, components: [{ name: 'kube-apiserver', isServing: false, isRunning, message: '' }] }
  const { causes } = diagnose([
    await examine([components], { nowMs: 0, hosts: [host], shared: [] }),
    await examine([apiHealth], await takeSnapshot({ ...view, text })),
  ])
  expect(causes.map(({ check }) => check)).toEqual(checks)
})
