import { afterEach, beforeEach, expect, test } from 'vitest'
import { deploymentOf, podOf, resources, startPatient } from '../../testdata/patient.js'
import { checks } from '../checks.js'
import { unexplained } from './unexplained.js'

let patient
beforeEach(async () => {
  patient = await startPatient()
  await patient.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'rules' }, data: { a: 'a' } })
  await patient.clock.advance(1000)
})
afterEach(() => patient.stop())

const minuteMs = 60_000
const rules = { apiVersion: 'v1', kind: 'ConfigMap', namespace: 'default', name: 'rules' }
const causes = async () => (await patient.diagnosis(checks)).causes

function record(involvedObject, { minutes = 5, ...fields } = {}) {
  const at = (agoMs) => new Date(patient.clock.now() - agoMs).toISOString()
  return patient.client.resource(resources.events).create({
    metadata: { namespace: 'default', generateName: 'event-' },
    involvedObject,
    type: 'Warning',
    reason: 'SyncFailed',
    message: 'rule 3 is invalid',
    count: 6,
    firstTimestamp: at(minutes * minuteMs),
    lastTimestamp: at(0),
    ...fields,
  })
}

test('a warning is reported while it repeats', async () => {
  await record(rules)
  expect(await causes()).toMatchObject([{ cause: 'ConfigMap default/rules keeps getting the warning SyncFailed: rule 3 is invalid' }])
  await patient.clock.advance(6 * minuteMs)
  expect(await causes()).toEqual([])
})

test.each([
  ['a Normal event', () => record(rules, { type: 'Normal', reason: 'Synced' })],
  ['an edit', () => patient.client.resource(resources.configMaps).patch('default', 'rules', { type: 'merge', body: { data: { a: 'b' } } })],
  ['a deletion', () => patient.client.resource(resources.configMaps).delete('default', 'rules')],
])('%s ends the warning', async (_, end) => {
  await record(rules)
  await patient.clock.advance(2000)
  await end()
  expect(await causes()).toEqual([])
})

test('a short burst and conflicts are normal', async () => {
  await record(rules, { minutes: 1 })
  await record(rules, { reason: 'UpdateFailed', count: 50, message: 'the object has been modified; please try again' })
  expect(await causes()).toEqual([])
})

test('the warning of a ready pod is an observation, unless it is from its start', async () => {
  await patient.client.resource(resources.pods).create(podOf('web'))
  await patient.clock.advance(minuteMs)
  const pod = { ...rules, kind: 'Pod', name: 'web' }
  await record(pod, { count: 20, minutes: 1 })
  expect(await patient.findings(unexplained)).toEqual([])
  await patient.clock.advance(5 * minuteMs)
  await record(pod)
  expect(await patient.diagnosis(checks)).toMatchObject({ causes: [], observations: [{ check: 'unexplained' }] })
})

test('a stuck pod is reported only if no other check explains it', async () => {
  await patient.client
    .resource(resources.deployments)
    .create(deploymentOf('web', 1, { spec: { containers: [{ name: 'main', image: 'a:1+2' }] } }))
  await patient.client.resource(resources.pods).create(podOf('slow', { annotations: { 'sim.quorate.dev/start-delay': '1h' } }))
  await patient.clock.advance(11 * minuteMs)
  expect(await patient.findings(unexplained)).toHaveLength(2)
  expect((await causes()).map(({ check, cause }) => `${check}: ${cause}`)).toEqual([
    expect.stringMatching(/^image-pull: /),
    'unexplained: pod default/slow has been ContainerCreating and not ready for 11m',
  ])
})
