import { afterAll, beforeAll, expect, test } from 'vitest'
import { timestamp } from '../../../base/clock.js'
import { viewCluster } from '../../reads/cluster-view.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { type Patient, podOf, resources, startPatient } from '../../testdata/patient.js'
import { leaders } from './leaders.js'
import { mirrorPod } from './testdata/mirror-pod.js'

let patient: Patient
beforeAll(async () => {
  patient = await startPatient({ scheduler: false })
})
afterAll(() => patient.stop())

async function elect(name: string): Promise<void> {
  const renewTime = timestamp(patient.clock.now()).replace('Z', '.000000Z')
  const spec = { holderIdentity: 'cp-1_4711', leaseDurationSeconds: 15, renewTime }
  await patient.client.resource(resources.leases).create({ metadata: { name, namespace: 'kube-system' }, spec })
}

test('missing Leases, as on managed clusters, are not reported', async () => {
  expect(await patient.findings(leaders)).toEqual([])
})

test('an expired Lease is reported once other candidates have had time to acquire it', async () => {
  await elect('kube-scheduler')
  await patient.client.resource(resources.pods).create(podOf('waiting'))
  await patient.clock.advance(20_000)
  expect(await patient.findings(leaders)).toEqual([])
  await patient.clock.advance(100_000)
  await elect('kube-controller-manager')
  const findings = await patient.findings(leaders)
  expect(findings).toHaveLength(1)
  expect(findings[0]?.cause).toMatch(/^kube-scheduler has had no leader for \w+: new pods are not scheduled$/)
  expect(findings[0]?.evidence).toEqual([expect.stringContaining('by cp-1_4711'), 'pod default/waiting: not yet processed by a scheduler'])
  expect(findings[0]?.about).toContainEqual({ kind: 'Pod', namespace: 'default', name: 'waiting' })
})

test('a local clock that is ahead does not make Leases look expired', async () => {
  const findings = await leaders.run(await takeSnapshot(viewCluster(patient.client, { nowMs: patient.clock.now() + 3_600_000 })))
  expect(findings.map(({ about }) => about[0]?.name)).toEqual(['kube-scheduler'])
})

test('an old Lease is ignored if the component runs without leader election', async () => {
  const alone = mirrorPod('kube-scheduler', 'node-1', { args: ['--leader-elect=false'] })
  await patient.client.resource(resources.pods).create(alone)
  expect(await patient.findings(leaders)).toEqual([])
})
