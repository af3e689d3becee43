import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { stuckTerminating } from './stuck-terminating.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient()
})
afterAll(() => patient.stop())

const about = async (name: string) => (await patient.findings(stuckTerminating)).filter((finding) => finding.about[0]?.name === name)

test('a stuck finalizer is named, and a pod within its grace period is not reported', async () => {
  const pods = patient.client.resource(resources.pods)
  const held = podOf('held')
  await pods.create({ ...held, metadata: { ...held.metadata, finalizers: ['example.com/backup'] } })
  const slow = { annotations: { 'sim.quorate.dev/stop-after': '10m' }, spec: { terminationGracePeriodSeconds: 600 } }
  await pods.create(podOf('slow', slow))
  await patient.clock.advance(5_000)
  await pods.delete('default', 'held')
  await pods.delete('default', 'slow')
  await patient.clock.advance(20_000)
  expect(await patient.findings(stuckTerminating)).toEqual([])
  await patient.clock.advance(120_000)
  const findings = await patient.findings(stuckTerminating)
  expect(findings.map(({ cause }) => cause)).toEqual([
    'pod default/held cannot be deleted: no controller has removed the finalizer example.com/backup',
  ])
})

test('terminating pods on an unreachable node are attributed to the node', async () => {
  const pods = patient.client.resource(resources.pods)
  await pods.create(podOf('lost', { spec: { nodeName: 'node-2' } }))
  await patient.clock.advance(5_000)
  patient.setNodes([{ name: 'node-1' }, { name: 'node-2', stopped: true }])
  await pods.delete('default', 'lost')
  await patient.clock.advance(180_000)
  const [finding] = await about('lost')
  expect(finding?.cause).toContain('Node node-2 is not responding')
  expect(finding?.because).toEqual([{ kind: 'Node', namespace: '', name: 'node-2' }])
})
