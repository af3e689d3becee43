import { afterEach, beforeEach, expect, test } from 'vitest'
import { SimKubelet } from '../../testdata/sim-kubelet.js'
import { SimRuntime } from './sim-runtime.js'

let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options))
})
afterEach(() => node.stop())

const main = { name: 'main', image: 'app' }
const scripted = (script: Record<string, string>) =>
  Object.fromEntries(Object.entries(script).map(([key, value]) => [`sim.quorate.dev/${key}`, value]))
const warningsOf = async (name: string) =>
  (await node.eventsOf(name)).filter(({ type }) => type === 'Warning').map(({ message }) => message)

test('each invalid annotation gets a Warning event, and the pod waits until it is corrected', async () => {
  await node.run('good', { containers: [main] }, scripted({ 'main.ready-after': '1s', oom: 'false', cpu: '250m', logs: '' }))
  await node.run('bad', { containers: [main] }, scripted({ 'exit-after': '10', 'exit-cod': '1', 'mian.oom': 'true', memory: '1GB' }))
  expect(await warningsOf('good')).toEqual([])
  expect((await warningsOf('bad')).sort()).toEqual([
    expect.stringMatching(/^Error: The annotation .* is invalid/),
    expect.stringMatching(/exit-after is invalid: its value must be a duration/),
    expect.stringMatching(/exit-cod is invalid: the key is unknown/),
    expect.stringMatching(/memory is invalid: its value must be a quantity/),
    expect.stringMatching(/mian.oom is invalid: the pod has no such container. Use one of main/),
  ])
  expect((await node.get('bad')).status?.containerStatuses?.[0]?.state?.waiting?.reason).toBe('CreateContainerConfigError')
  await node.pods.patch('default', 'bad', { type: 'merge', body: { metadata: { annotations: null } } })
  for (const ms of [0, 10_000, 1_000]) await node.turns(ms)
  expect((await node.get('bad')).status?.phase).toBe('Running')
})

test.each([
  ['in a permissive cluster', true, 'default'],
  ['in a drill', false, 'drill-shop'],
])('a pod starts despite an invalid annotation %s', async (_, permissive, namespace) => {
  const runtime = new SimRuntime({ clock: node.clock, version: '0', startDelayMs: 0, permissive })
  const pod = { metadata: { uid: 'u', namespace, annotations: scripted({ 'removed.oom': 'true' }) }, spec: { containers: [main] } }
  await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'n1' })
  await runtime.startContainer(pod, main, 0)
  expect(runtime.pod('u')?.containers).toMatchObject([{ state: 'running' }])
})

test('an ephemeral container runs, ignores the script of the main containers, and is adopted', async () => {
  await node.run('web', { containers: [main] }, scripted({ 'exit-after': '2s' }))
  const body = { spec: { ephemeralContainers: [{ name: 'debug', image: 'busybox' }] } }
  await node.pods.patch('default', 'web', { type: 'strategic', body }, { subresource: 'ephemeralcontainers' })
  await node.turns()
  await node.turns(5_000)
  const pod = await node.get('web')
  expect(pod.status?.ephemeralContainerStatuses?.[0]?.state).toHaveProperty('running')
  const next = new SimRuntime({ clock: node.clock, version: '0' })
  next.adoptPod(pod)
  expect(next.pod(pod.metadata.uid ?? '')?.containers.map(({ name }) => name)).toEqual(['main', 'debug'])
  next.stop()
})

test('sleep hooks delay the start and the deletion of a pod', async () => {
  const hook = { sleep: { seconds: 10 } }
  await node.run('web', { terminationGracePeriodSeconds: 30, containers: [{ ...main, lifecycle: { postStart: hook, preStop: hook } }] })
  expect((await node.get('web')).status?.phase).toBe('Pending')
  await node.turns(11_000)
  await node.pods.delete('default', 'web')
  await node.turns(5_000)
  expect((await node.get('web')).status?.phase).toBe('Running')
  await node.turns(11_000)
  await expect(node.get('web')).rejects.toMatchObject({ reason: 'NotFound' })
})

const command = { exec: { command: ['true'] } }

test.each([
  ['is scripted to fail', command, { 'post-start-error': 'no database' }, 'no database'],
  ['names an unknown port', { httpGet: { port: 'admin' } }, {}, 'port "admin" not found'],
])('a container whose postStart hook %s is killed and restarted', async (_, postStart, script, error) => {
  await node.run('web', { containers: [{ ...main, lifecycle: { postStart } }] }, scripted(script))
  for (let turn = 0; turn < 2; turn++) await node.turns(1_000)
  const [status] = (await node.get('web')).status?.containerStatuses ?? []
  expect(status).toMatchObject({ ready: false, lastState: { terminated: { exitCode: 143, message: expect.stringContaining(error) } } })
  expect(status?.restartCount).toBeGreaterThan(0)
  expect(await warningsOf('web')).toContain('PostStartHook failed')
})

test('a hook key for a container without that hook gets a Warning event', async () => {
  await node.run('web', { containers: [{ ...main, lifecycle: { postStart: command } }] }, scripted({ 'pre-stop-delay': '1s' }))
  expect(await warningsOf('web')).toContainEqual(expect.stringContaining('no container with a preStop hook'))
})

const failing = { ...main, command: ['sh', '-c', 'echo expired; exit 3'] }
const hook = { 'helm.sh/hook': 'post-install' }
const simulated = expect.stringContaining('simulated')

test('a result that the user did not script is marked in the status and in the usual events, also after adoption', async () => {
  await node.run('job', { restartPolicy: 'Never', initContainers: [{ ...failing, name: 'init' }], containers: [failing] }, hook)
  for (let turn = 0; turn < 3; turn++) await node.turns(1_000)
  const pod = await node.get('job')
  const marked = [{ state: { terminated: { exitCode: 0, reason: 'Completed', message: simulated } } }]
  expect(pod.status).toMatchObject({ phase: 'Succeeded', initContainerStatuses: marked, containerStatuses: marked })
  const events = await node.eventsOf('job')
  expect(new Set(events.map(({ reason }) => reason))).toEqual(new Set(['Pulled', 'Created', 'Started']))
  expect(events.filter(({ reason }) => reason === 'Started')).toMatchObject([{ message: simulated }, { message: simulated }])
  const next = new SimRuntime({ clock: node.clock, version: '0' })
  next.adoptPod(pod)
  expect(next.pod(pod.metadata.uid ?? '')?.containers).toMatchObject([{ message: simulated }, { message: simulated }])
})

test.each([
  [{ 'exit-code': '1' }, undefined],
  [{ message: '{"done":true}' }, '{"done":true}'],
])('a container with the script %j has the termination message %j', async (script, message) => {
  await node.run('job', { restartPolicy: 'Never', containers: [main] }, { ...hook, ...scripted(script) })
  await node.turns(2_000)
  const { terminated } = (await node.get('job')).status?.containerStatuses?.[0]?.state ?? {}
  expect(terminated).toBeDefined()
  expect(terminated?.message).toBe(message)
})

test.each([
  ['outside a drill ignores its command', 'default', {}, { containers: [failing] }, { state: 'running' }],
  ['in a drill follows its command', 'drill-shop', {}, { containers: [failing] }, { exitCode: 3, message: simulated }],
  ['in a drill prefers its annotation', 'drill-shop', { 'exit-code': '5' }, { containers: [failing] }, { exitCode: 5 }],
  [
    'in a drill does not finish an endless init command',
    'drill-shop',
    {},
    { initContainers: [{ ...main, command: ['tail', '-F', '/log'] }], containers: [] },
    { state: 'running' },
  ],
])('a container %s', async (_, namespace, script, spec, expected) => {
  const runtime = new SimRuntime({ clock: node.clock, version: '0' })
  const pod = { metadata: { uid: 'u', namespace, annotations: scripted(script) }, spec }
  await runtime.runPod(pod, { hostIps: [], podCidr: undefined, nodeName: 'n1' })
  await runtime.startContainer(pod, (spec.initContainers ?? spec.containers)[0], 0)
  await node.clock.advance(5_000)
  expect(runtime.pod('u')?.containers).toMatchObject([expected])
})
