import { afterEach, beforeEach, expect, test } from 'vitest'
import { viewCluster } from '../../cluster-view.js'
import { deploymentOf, resources, startPatient } from '../../testdata/patient.js'
import { loggedFailures } from './logged-failures.js'

let patient
beforeEach(async () => {
  patient = await startPatient()
  await patient.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'rates' }, data: { eur: '1' } })
  const container = { name: 'main', image: 'web:1', envFrom: [{ configMapRef: { name: 'rates' } }] }
  await patient.client.resource(resources.deployments).create(deploymentOf('web', 1, { spec: { containers: [container] } }))
  await patient.clock.advance(10 * 60_000)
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
  const body = secondsAgo.map((seconds) => `${new Date(nowMs - seconds * 1000).toISOString()} ${line}\n`).join('')
  const view = viewCluster(patient.client, { nowMs })
  const logging = {
    ...view,
    lastLines: async () => secondsAgo.map(() => line),
    forwarded: async (path) => (path.includes('/log?') ? { status: 200, body } : view.forwarded(path)),
  }
  return (await loggedFailures.run(logging)).map(({ cause }) => cause)
}

test('errors count only if they began with a change and last', async () => {
  expect(await causesOf([50, 30, 10])).toEqual([])
  await changeAMinuteAgo()
  expect(await causesOf([50, 30, 10])).toEqual([
    'container main of Deployment default/web is ready, but keeps logging errors: error: cannot convert the price',
  ])
  expect(await causesOf([400, 200, 50, 30, 10])).toEqual([])
  expect(await causesOf([50, 50, 50])).toEqual([])
})

test('errors about a missing kind need no change', async () => {
  const line = 'error: no matches for kind "Gadget" in version "example.com/v1"'
  expect(await causesOf([20, 10], line)).toEqual([expect.stringContaining('the API group example.com is not installed')])
  expect(await causesOf([2000, 1900], line)).toEqual([])
})
