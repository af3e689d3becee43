import { afterAll, beforeAll, expect, test } from 'vitest'
import { deploymentOf, type Patient, resources, startPatient } from '../../testdata/patient.js'
import { pausedRollout } from './paused-rollout.js'

const minuteMs = 60_000

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

test('a paused Deployment becomes a risk after a while, unless it has nothing to roll out', async () => {
  const deployments = patient.client.resource(resources.deployments)
  for (const name of ['idle', 'web']) await deployments.create(deploymentOf(name, 2))
  await patient.clock.advance(minuteMs)
  for (const name of ['idle', 'web']) await deployments.patch('default', name, { type: 'merge', body: { spec: { paused: true } } })
  const labels = { version: '2' }
  await deployments.patch('default', 'web', { type: 'merge', body: { spec: { template: { metadata: { labels } } } } })
  await patient.clock.advance(minuteMs)
  expect(await patient.findings(pausedRollout)).toEqual([])
  await patient.clock.advance(10 * minuteMs)
  expect((await patient.findings(pausedRollout)).map(({ cause, isRisk }) => [cause, isRisk])).toEqual([
    ['the rollout of Deployment default/web is paused, so its new version is not being deployed', true],
  ])
})
