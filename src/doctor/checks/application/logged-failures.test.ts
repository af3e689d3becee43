import { afterEach, beforeEach, expect, test } from 'vitest'
import { viewCluster } from '../../cluster-view.js'
import { deploymentOf, resources, startPatient } from '../../testdata/patient.js'
import { loggedFailures } from './logged-failures.js'

let patient
beforeEach(async () => {
  patient = await startPatient({ nodes: 1 })
  await patient.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'rates' }, data: { eur: '1' } })
  const container = { name: 'main', image: 'web:1', envFrom: [{ configMapRef: { name: 'rates' } }] }
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 1, { spec: { containers: [container] } }))
  await patient.clock.advance(150 * 60_000)
})
afterEach(() => patient.stop())

async function changeAMinuteAgo() {
  await patient.client
    .resource(resources.configMaps)
    .patch('default', 'rates', { type: 'merge', body: { data: { eur: 'one' } } }, { fieldManager: 'kubectl-edit' })
  await patient.clock.advance(60_000)
}

/** Returns the causes for a pod that has logged the line at each of these times. */
async function causesOf(secondsAgo, line = 'error: cannot convert the price') {
  const nowMs = patient.clock.now()
  const view = viewCluster(patient.client, { nowMs })
  const logging = {
    ...view,
    lastLines: async () => secondsAgo.map(() => line),
    timedLog: async () => secondsAgo.map((seconds) => ({ ms: nowMs - seconds * 1000, text: line })),
  }
  return (await loggedFailures.run(logging)).map(({ cause }) => cause)
}

const reported = ['container main of Deployment default/web is ready, but keeps logging errors: error: cannot convert the price']
const hour = 3600

test('errors count while they are new and continue', async () => {
  expect(await causesOf([50, 30, 10])).toEqual(reported)
  expect(await causesOf([2 * hour, 50, 30, 10])).toEqual([])
  expect(await causesOf([500, 490, 480])).toEqual([])
  expect(await causesOf([1, 1, 1])).toEqual([])
})

test('errors that were rare count once a change has made them frequent', async () => {
  await changeAMinuteAgo()
  expect(await causesOf([2 * hour, 50, 30, 10])).toEqual(reported)
  expect(await causesOf([2 * hour, hour, 50, 30, 10])).toEqual([])
})

test.each([
  'level=info msg="sync failed, will try later"',
  'I1229 09:00:00.000000 1 sync.go:10] no such entry',
  'sync done: errors=0',
  '10.0.0.1 - - "GET /errors HTTP/1.1" 200 12',
])('%s is no failure', async (line) => {
  expect(await causesOf([50, 30, 10], line)).toEqual([])
})

test('errors about a missing kind need no change', async () => {
  const line = 'error: no matches for kind "Gadget" in version "example.com/v1"'
  expect(await causesOf([20, 10], line)).toEqual([expect.stringContaining('the API group example.com is not installed')])
  expect(await causesOf([2000, 1900], line)).toEqual([])
})

test('warnings count only after a change', async () => {
  expect(await causesOf([50, 30, 10], 'WARN cannot convert the price')).toEqual([])
  await changeAMinuteAgo()
  expect(await causesOf([50, 30, 10], 'WARN cannot convert the price')).toHaveLength(1)
})

test('errors from before a server became ready are over', async () => {
  const service = { metadata: { namespace: 'default', name: 'db' }, spec: { selector: { app: 'db' }, ports: [{ port: 80 }] } }
  await patient.client.resource(resources.services).create(service)
  await patient.client.resource(resources.deployments).create(deploymentOf('db', 1))
  await patient.clock.advance(3000)
  expect(await causesOf([50, 30, 10])).toEqual([])
})
