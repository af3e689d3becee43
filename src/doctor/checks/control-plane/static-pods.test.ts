import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { components } from './components.js'
import { missingComponents } from './missing-components.js'
import { redundancy } from './redundancy.js'
import { staticPodCrashes } from './static-pods.js'
import { mirrorPod } from './testdata/mirror-pod.js'

const checks = [staticPodCrashes, missingComponents, redundancy]
const scripted = (script: Record<string, string>) => ({
  annotations: Object.fromEntries(Object.entries(script).map(([key, value]) => [`sim.quorate.dev/${key}`, value])),
})

let patient: Patient
beforeAll(async () => {
  patient = await startPatient({ nodes: 5 })
})
afterAll(() => patient.stop())

const create = (...pods: readonly ReturnType<typeof mirrorPod>[]) =>
  Promise.all(pods.map((pod) => patient.client.resource(resources.pods).create(pod)))
const remove = (name: string) => patient.client.resource(resources.pods).delete('kube-system', name)
const causes = async () => (await Promise.all(checks.map((check) => patient.findings(check)))).flat().map(({ cause }) => cause)

test('a hidden control plane, as on managed clusters, is not reported', async () => {
  await patient.clock.advance(180_000)
  expect(await causes()).toEqual([])
})

test('one control plane node in a multi-node cluster is a risk, and three are not', async () => {
  await create(...[...components, 'etcd'].map((component) => mirrorPod(component, 'node-1')))
  await patient.clock.advance(5_000)
  expect(await patient.findings(redundancy)).toMatchObject([
    { cause: expect.stringContaining('node-1 is the only control plane node in this 5-node cluster'), isRisk: true },
  ])
  await create(...['node-2', 'node-3'].flatMap((node) => [...components, 'etcd'].map((component) => mirrorPod(component, node))))
  await patient.clock.advance(5_000)
  expect(await causes()).toEqual([])
})

test('a crashing static pod is reported with its error', async () => {
  await remove('kube-scheduler-node-2')
  await patient.clock.advance(1_000)
  const message =
    'I0101 00:00:00.000000       1 serving.go:1] starting\nE0101 00:00:00.000000       1 run.go:72] "command failed" err="unknown flag: --foo"'
  await create(mirrorPod('kube-scheduler', 'node-2', scripted({ 'exit-code': '1', message })))
  await patient.clock.advance(60_000)
  const [finding, ...others] = await patient.findings(staticPodCrashes)
  expect(others).toEqual([])
  expect(finding?.cause).toBe('static pod kube-scheduler-node-2 crashes with exit code 1: it rejects the unknown flag --foo')
  expect(finding?.remedy).toContain('/etc/kubernetes/manifests/kube-scheduler.yaml')
  expect(finding?.because).toContainEqual({ kind: 'Node', namespace: '', name: 'node-2' })
})

test('a manifest that is gone from one control plane node is a risk while others run the component', async () => {
  await remove('kube-controller-manager-node-3')
  await patient.clock.advance(1_000)
  const [finding] = await patient.findings(missingComponents)
  expect(finding).toMatchObject({ about: [{ name: 'kube-controller-manager-node-3' }], isRisk: true })
})

test('etcd that cannot tolerate another failure is a risk, explained by the member that is down', async () => {
  await remove('etcd-node-3')
  await patient.clock.advance(1_000)
  await create(mirrorPod('etcd', 'node-3', scripted({ 'ready-after': '1h' })))
  await patient.clock.advance(5_000)
  const [finding] = await patient.findings(redundancy)
  expect(finding?.cause).toBe('etcd has 2 of 3 members ready and needs 2 for quorum: one more failure will stop the cluster')
  expect(finding?.because).toContainEqual({ kind: 'Pod', namespace: 'kube-system', name: 'etcd-node-3' })
})

test.each([
  { name: 'keeps crashing', restartCount: 430, reason: 'Error', finishedAt: '2030-01-09T11:55:00Z', findings: 1 },
  { name: 'crashed a few times', restartCount: 4, reason: 'Error', finishedAt: '2030-01-09T11:55:00Z', findings: 0 },
  { name: 'last crashed yesterday', restartCount: 430, reason: 'Error', finishedAt: '2030-01-08T11:55:00Z', findings: 0 },
  { name: 'restarted with its node', restartCount: 430, reason: 'Unknown', finishedAt: '2030-01-09T11:55:00Z', findings: 0 },
])('a ready component that $name has $findings findings', async ({ restartCount, reason, finishedAt, findings }) => {
  const { metadata, spec } = mirrorPod('kube-controller-manager', 'node-1')
  const state = { running: { startedAt: finishedAt } }
  const lastState = { terminated: { exitCode: 255, reason, finishedAt } }
  const status = { containerStatuses: [{ name: 'kube-controller-manager', ready: true, restartCount, state, lastState }] }
  const pods = [{ metadata: { ...metadata, creationTimestamp: '2030-01-01T00:00:00Z' }, spec, status }]
  const cluster = { nowMs: Date.parse('2030-01-09T12:00:00Z'), pods, logOf: async () => ({ lines: [] }), eventsOf: () => [] }

  expect(await staticPodCrashes.run(cluster as unknown as Snapshot)).toHaveLength(findings)
})
