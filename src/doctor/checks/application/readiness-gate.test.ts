import { expect, test } from 'vitest'
import { podOf, resources, startPatient } from '../../testdata/patient.js'
import { readinessGate } from './readiness-gate.js'

test("an unset readiness gate is reported once the pod's containers have been ready for a while", async () => {
  const patient = await startPatient()
  const spec = { readinessGates: [{ conditionType: 'example.com/target-healthy' }] }
  await patient.client.resource(resources.pods).create(podOf('gated', { spec }))
  await patient.client.resource(resources.pods).create(podOf('healthy'))
  await patient.clock.advance(60_000)
  expect(await patient.findings(readinessGate)).toEqual([])
  await patient.clock.advance(150_000)
  expect((await patient.findings(readinessGate)).map(({ cause }) => cause)).toEqual([
    'Pod default/gated is not ready: its readiness gate example.com/target-healthy has never been set',
  ])
  await patient.stop()
})
