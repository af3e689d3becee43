import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Patient, resources, startPatient } from '../../testdata/patient.js'
import { nodeNotReady } from './not-ready.js'

const minuteMs = 60_000
const east = { 'topology.kubernetes.io/zone': 'east' }
const machines = [
  { name: 'alone' },
  { name: 'east-1', labels: east },
  { name: 'east-2', labels: east },
  { name: 'west-1', labels: { 'topology.kubernetes.io/zone': 'west' } },
]

let patient: Patient
beforeAll(async () => {
  patient = await startPatient({ nodes: machines })
  await patient.clock.advance(3 * minuteMs)
})
afterAll(() => patient.stop())

async function switchOff(...names: readonly string[]): Promise<void> {
  patient.setNodes(machines.map((machine) => ({ ...machine, stopped: names.includes(machine.name) })))
  await patient.clock.advance(3 * minuteMs)
}

async function kubeletSays(name: string, message: string): Promise<void> {
  const nodes = patient.client.resource(resources.nodes)
  const node = await nodes.get('', name)
  const conditions = (node.status?.conditions ?? []).map((condition) =>
    condition.type === 'Ready' ? { ...condition, status: 'False', reason: 'KubeletNotReady', message } : condition,
  )
  await nodes.updateStatus({ ...node, status: { ...node.status, conditions } })
}

test('Ready nodes that send heartbeats are not reported', async () => {
  expect(await patient.findings(nodeNotReady)).toEqual([])
})

test("the kubelet's own error is the cause, except for a missing network", async () => {
  await kubeletSays('alone', '[container runtime is down, PLEG is not healthy: pleg was last seen active 4m ago]')
  await kubeletSays('west-1', 'container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady')
  const causes = (await patient.findings(nodeNotReady)).map(({ cause }) => cause)
  expect(causes).toEqual(['the container runtime on Node alone is down'])
})

test('a powered-off host is detected by its Lease, and a whole zone is one finding', async () => {
  await switchOff('alone')
  const [one] = await patient.findings(nodeNotReady)
  expect(one?.cause).toMatch(/^Node alone has not reported for 3m\w*: the host is powered off/)
  expect(one?.evidence[0]).toMatch(/Ready is Unknown \(NodeStatusUnknown\).*Lease last renewed 3m/)
  await switchOff('east-1', 'east-2')
  const zone = (await patient.findings(nodeNotReady)).find(({ about }) => about.length === 2)
  expect(zone?.cause).toContain('2 nodes (east-1, east-2) that make up zone east have stopped reporting:')
})

test('a powered-off host is detected even if no controller manager marks its Node', async () => {
  const unwatched = await startPatient({ nodes: 2, controllers: ['*', '-node-lifecycle-controller'] })
  const spec = { holderIdentity: 'cp-1_4711', leaseDurationSeconds: 15, renewTime: '2000-01-01T00:00:00.000000Z' }
  await unwatched.client
    .resource(resources.leases)
    .create({ metadata: { name: 'kube-controller-manager', namespace: 'kube-system' }, spec })
  await unwatched.clock.advance(minuteMs)
  unwatched.setNodes([{ name: 'node-1' }, { name: 'node-2', stopped: true }])
  await unwatched.clock.advance(3 * minuteMs)
  const [finding] = await unwatched.findings(nodeNotReady)
  expect(finding?.about).toEqual([{ kind: 'Node', namespace: '', name: 'node-2' }])
  expect(finding?.evidence[0]).toContain('still marked Ready')
  await unwatched.stop()
})
