import { afterEach, expect, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { ConfigMap, Event, Node, Pod, Secret } from '../../api/types/core-v1.js'
import type { Transport } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { FaultyTransport } from '../../client/testdata/faulty-transport.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { type Fleet, type FleetOptions, startFleet } from './fleet.js'
import type { FleetNode } from './fleet-node.js'

let api: TestApiServer
let fleet: Fleet
let writes: string[]

function startOn(
  transport: Transport,
  clock: VirtualClock,
  nodes: readonly FleetNode[],
  podCidrWaitMs = 0,
  more: Partial<FleetOptions> = {},
): Fleet {
  const identity = { kubeletVersion: 'v1.36.0+quorate.test', architecture: 'amd64', port: 10250 }
  const client = restClient(transport)
  return startFleet({
    client,
    clock,
    random: seededRandom(2),
    logger: silentLogger,
    identity,
    version: '0.0.0',
    nodes,
    podCidrWaitMs,
    ...more,
  })
}

let transport: FaultyTransport

async function start(nodes: readonly FleetNode[], more?: Partial<FleetOptions>) {
  const clock = new VirtualClock()
  api = await testApiServer(clock)
  transport = new FaultyTransport(api.transport)
  await api.client
    .resource({ group: '', version: 'v1', resource: 'serviceaccounts' })
    .create({ metadata: { name: 'default', namespace: 'default' } })
  // Every pod mounts this ConfigMap, which a controller normally publishes.
  await api.client
    .resource(resources.configMaps)
    .create({ metadata: { name: 'kube-root-ca.crt', namespace: 'default' }, data: { 'ca.crt': '' } } as ConfigMap)
  writes = []
  transport.intercept = ({ method, path }) => {
    if (writes.length > 300) throw new Error(`runaway ${writes.slice(-5)}`)
    if (method !== 'GET') writes.push(`${method} ${path.split('?')[0]}`)
    return undefined
  }
  fleet = startOn(transport, clock, nodes, 0, more)
  await fleet.ready
  return { clock, client: api.client }
}

afterEach(async () => {
  await fleet.stop()
  await api.stop()
})

const podOn = (nodeName: string, name = 'web', more: Partial<Pod['metadata']> = {}, spec: Partial<Pod['spec']> = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', ...more },
  spec: { nodeName, containers: [{ name: 'main', image: 'nginx:1.27' }], tolerations: [{ operator: 'Exists' }], ...spec },
})

async function turns(clock: VirtualClock) {
  for (let i = 0; i < 30; i++) await clock.advance(0)
}

test("configured nodes register as Ready with a kubelet's labels and reasons, and renew a Lease", async () => {
  const { clock, client } = await start([{ name: 'worker-1', ip: '172.18.0.5', labels: { zone: 'a' } }])
  const node = await client.resource<Node>(resources.nodes).get('', 'worker-1')
  expect(node.metadata.labels).toMatchObject({ 'kubernetes.io/hostname': 'worker-1', 'kubernetes.io/os': 'linux', zone: 'a' })
  expect(node.status?.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({ status: 'True', reason: 'KubeletReady' })
  expect(node.status?.addresses).toEqual([
    { type: 'InternalIP', address: '172.18.0.5' },
    { type: 'Hostname', address: 'worker-1' },
  ])
  await turns(clock)
  await clock.advance(35_000)
  await turns(clock)
  const lease = await client.resource<Lease>(resources.leases).get('kube-node-lease', 'worker-1')
  expect(lease.spec?.leaseDurationSeconds).toBe(40)
  expect(clock.now() - Date.parse(lease.spec?.renewTime ?? '')).toBeLessThanOrEqual(10_000)
  expect(lease.metadata.ownerReferences?.[0]?.uid).toBe(node.metadata.uid)
})

test('a pod becomes Running and Ready with one status write, and leaves with one deletion', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1'))
  writes.length = 0
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  const pod = await pods.get('default', 'web')
  expect(pod.status?.phase).toBe('Running')
  expect(pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True')
  expect(pod.status?.podIP).toMatch(/^10\.0\./)
  expect(pod.status?.containerStatuses?.[0]?.state?.running).toBeDefined()
  const ofPods = () => writes.filter((write) => write.includes('/pods/'))
  expect(ofPods()).toEqual(['PATCH /api/v1/namespaces/default/pods/web/status'])

  await clock.advance(60_000)
  await turns(clock)
  expect(ofPods()).toHaveLength(1)

  writes.length = 0
  await pods.delete('default', 'web')
  await turns(clock)
  await expect(pods.get('default', 'web')).rejects.toMatchObject({ reason: 'NotFound' })
  expect(ofPods()).toEqual(['DELETE /api/v1/namespaces/default/pods/web'])
})

test('a Node with the annotation kwok.x-k8s.io/node=fake is kept Ready and runs its pods; its own size and addresses stay', async () => {
  const { clock, client } = await start([])
  await client.resource<Node>(resources.nodes).create({
    metadata: { name: 'sim-0', annotations: { 'kwok.x-k8s.io/node': 'fake' } },
    status: { capacity: { cpu: '32', pods: '10' }, allocatable: { cpu: '32', pods: '10' } },
  })
  await turns(clock)
  const node = await client.resource<Node>(resources.nodes).get('', 'sim-0')
  expect(node.status?.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True')
  expect(node.status?.allocatable).toEqual({ cpu: '32', pods: '10' })
  expect(node.status?.addresses?.map(({ type }) => type)).toEqual(['InternalIP', 'Hostname'])
  await client.resource<Pod>(resources.pods).create(podOn('sim-0'))
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  expect((await client.resource<Pod>(resources.pods).get('default', 'web')).status?.phase).toBe('Running')
})

test('pods of a Job succeed automatically', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'j', uid: 'u', controller: true }
  await client.resource<Pod>(resources.pods).create(podOn('worker-1', 'j-1', { ownerReferences: [owner] }, { restartPolicy: 'Never' }))
  await turns(clock)
  await clock.advance(5_000)
  await turns(clock)
  const pod = await client.resource<Pod>(resources.pods).get('default', 'j-1')
  expect(pod.status?.phase).toBe('Succeeded')
  expect(pod.status?.containerStatuses?.[0]?.state?.terminated).toMatchObject({ exitCode: 0, reason: 'Completed' })
})

test('a deleted pod with finalizers gets its final container statuses', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1', 'kept', { finalizers: ['example.com/hold'] }))
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  await pods.delete('default', 'kept')
  await turns(clock)
  const pod = await pods.get('default', 'kept')
  expect(pod.metadata.deletionGracePeriodSeconds).toBe(0)
  expect(pod.status?.phase).toBe('Failed')
  expect(pod.status?.containerStatuses?.[0]?.state?.terminated).toMatchObject({ exitCode: 143 })
})

test('a container that fails is restarted, then waits in CrashLoopBackOff', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const annotations = { 'sim.quorate.dev/exit-code': '3', 'sim.quorate.dev/exit-after': '2s' }
  await client.resource<Pod>(resources.pods).create(podOn('worker-1', 'crash', { annotations }))
  await turns(clock)
  await clock.advance(6_000)
  await turns(clock)
  const pod = await client.resource<Pod>(resources.pods).get('default', 'crash')
  expect(pod.status?.containerStatuses?.[0]).toMatchObject({
    restartCount: 1,
    ready: false,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode: 3, reason: 'Error' } },
  })
  await clock.advance(9_000)
  await turns(clock)
  expect((await client.resource<Pod>(resources.pods).get('default', 'crash')).status?.containerStatuses?.[0]?.restartCount).toBe(2)
})

test('a container shows its waiting reason until it restarts', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const annotations = { 'sim.quorate.dev/exit-code': '3', 'sim.quorate.dev/exit-after': '2s', 'sim.quorate.dev/start-delay': '3s' }
  await client.resource<Pod>(resources.pods).create(podOn('worker-1', 'crash', { annotations }))
  const shown: string[] = []
  for (let step = 0; step < 60; step++) {
    await turns(clock)
    await clock.advance(500)
    const { state = {} } = (await client.resource<Pod>(resources.pods).get('default', 'crash')).status?.containerStatuses?.[0] ?? {}
    const now = state.waiting?.reason ?? Object.keys(state)[0] ?? ''
    if (shown.at(-1) !== now) shown.push(now)
  }
  const [first, again] = [
    ['ContainerCreating', 'running'],
    ['CrashLoopBackOff', 'running'],
  ]
  expect(shown).toEqual([...first, ...first, ...again, 'CrashLoopBackOff'])
})

test('a node rejects a pod that does not fit with OutOfcpu', async () => {
  const { clock, client } = await start([{ name: 'worker-1', capacity: { cpu: '1' } }])
  const pods = client.resource<Pod>(resources.pods)
  const container = (cpu: string) => ({ containers: [{ name: 'main', image: 'a', resources: { requests: { cpu } } }] })
  await pods.create(podOn('worker-1', 'first', {}, container('600m')))
  await turns(clock)
  await pods.create(podOn('worker-1', 'second', {}, container('600m')))
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  expect((await pods.get('default', 'first')).status?.phase).toBe('Running')
  expect((await pods.get('default', 'second')).status).toMatchObject({ phase: 'Failed', reason: 'OutOfcpu' })
})

test('a pod waits for the ConfigMaps and Secrets that it names: FailedMount, CreateContainerConfigError', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  const volumes = [{ name: 'config', configMap: { name: 'app' } }]
  const volumeMounts = [{ name: 'config', mountPath: '/config' }]
  const env = [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'app', key: 'token' } } }]
  await pods.create(podOn('worker-1', 'app', {}, { volumes, containers: [{ name: 'main', image: 'a', env, volumeMounts }] }))
  await turns(clock)
  await clock.advance(2_000)
  await turns(clock)
  const container = async () => (await pods.get('default', 'app')).status?.containerStatuses?.[0]
  expect((await container())?.state?.waiting?.reason).toBe('ContainerCreating')
  const events = await client.resource<Event>(resources.events).list({ namespace: 'default' })
  expect(events.items.find(({ reason }) => reason === 'FailedMount')?.message).toMatch(
    /^MountVolume.SetUp failed for volume "config" : configmap "app" not found\. This pod is simulated.*--runtime cri.*--permissive/,
  )
  const object = { metadata: { name: 'app', namespace: 'default' } }
  await client.resource(resources.configMaps).create(object)
  await clock.advance(4_000)
  await turns(clock)
  expect((await container())?.state?.waiting).toMatchObject({ reason: 'CreateContainerConfigError', message: 'secret "app" not found' })
  await client.resource<Secret>(resources.secrets).create({ ...object, data: { token: 'eA==' } })
  await clock.advance(11_000)
  await turns(clock)
  expect((await container())?.ready).toBe(true)
})

test('a powered-off node stops its heartbeats, and restarts its containers when it is back', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1'))
  await turns(clock)
  await clock.advance(15_000)
  await turns(clock)
  fleet.setNodes([{ name: 'worker-1', stopped: true }])
  writes.length = 0
  await clock.advance(60_000)
  await turns(clock)
  expect(writes).toEqual([])
  fleet.setNodes([{ name: 'worker-1' }])
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  const pod = await pods.get('default', 'web')
  expect(pod.status?.phase).toBe('Running')
  expect(pod.status?.containerStatuses?.[0]?.restartCount).toBe(1)
})

test.each([false, true])('the changed fields of a node reach its Node, and those of others stay (stopped first: %s)', async (stopped) => {
  const [own, other, next] = ['own', 'other', 'next'].map((key) => ({ key, effect: 'NoSchedule' as const }))
  const first = { name: 'worker-1', labels: { a: '1' }, taints: [own], capacity: { 'example.com/gpu': '1' } }
  const { clock, client } = await start([first])
  const nodes = client.resource<Node>(resources.nodes)
  await nodes.patch('', 'worker-1', { type: 'merge', body: { metadata: { labels: { other: '1' } }, spec: { taints: [own, other] } } })
  fleet.setNodes([{ ...first, stopped }])
  fleet.setNodes([{ name: 'worker-1', labels: { b: '2' }, taints: [next], capacity: { cpu: '8' }, unschedulable: true }])
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  const { metadata, spec, status } = await nodes.get('', 'worker-1')
  expect(metadata.labels).toMatchObject({ b: '2', other: '1' })
  expect(metadata.labels?.a).toBeUndefined()
  expect(spec).toMatchObject({ taints: [other, next], unschedulable: true })
  expect(status?.allocatable?.cpu).toBe('8')
  expect(status?.allocatable?.['example.com/gpu']).toBeUndefined()
})

test('a node that is left out for a while does nothing, and then continues with the same containers', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1'))
  await turns(clock)
  await clock.advance(15_000)
  await turns(clock)
  const before = await pods.get('default', 'web')
  fleet.setNodes([])
  writes.length = 0
  await clock.advance(60_000)
  await turns(clock)
  expect(writes).toEqual([])
  fleet.setNodes([{ name: 'worker-1' }])
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  expect(writes.some((write) => write.includes('/leases'))).toBe(true)
  expect((await pods.get('default', 'web')).status).toEqual(before.status)
})

test('a new fleet adopts the running pods without writing to them', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1'))
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  const before = await pods.get('default', 'web')
  await fleet.stop()
  writes.length = 0
  fleet = startOn(transport, clock, [{ name: 'worker-1' }])
  await fleet.ready
  await turns(clock)
  await clock.advance(5_000)
  await turns(clock)
  expect(await pods.get('default', 'web')).toEqual(before)
  expect(writes.filter((write) => write.includes('/pods/'))).toEqual([])
  await pods.create(podOn('worker-1', 'next'))
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  expect((await pods.get('default', 'next')).status?.podIP).not.toBe(before.status?.podIP)
})

test('a pod that exceeds activeDeadlineSeconds fails with DeadlineExceeded', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1', 'slow', {}, { activeDeadlineSeconds: 10 }))
  await turns(clock)
  await clock.advance(5_000)
  await turns(clock)
  expect((await pods.get('default', 'slow')).status?.phase).toBe('Running')
  await clock.advance(6_000)
  await turns(clock)
  expect((await pods.get('default', 'slow')).status).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' })
})

test('an image that cannot be pulled: ErrImagePull, then ImagePullBackOff', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }])
  const pods = client.resource<Pod>(resources.pods)
  await pods.create(podOn('worker-1', 'noimage', { annotations: { 'sim.quorate.dev/image-pull-error': 'no such host' } }))
  const reason = async () => (await pods.get('default', 'noimage')).status?.containerStatuses?.[0]?.state?.waiting?.reason
  await turns(clock)
  await clock.advance(1_000)
  await turns(clock)
  expect(await reason()).toBe('ErrImagePull')
  await clock.advance(6_000)
  await turns(clock)
  expect(await reason()).toBe('ImagePullBackOff')
})

test('stopping a fleet whose nodes wait for a pod CIDR leaves no timer', async () => {
  await start([])
  const clock = new VirtualClock()
  const waiting = startOn(transport, clock, [{ name: 'worker-1' }], 5_000)
  await waiting.ready
  await waiting.stop()
  expect(clock.nextDue()).toBeUndefined()
})

const manyNodes = Array.from({ length: 100 }, (_, index): FleetNode => ({ name: `worker-${index}` }))

test('Leases are renewed concurrently and in batches while the client of the pods is stuck', async () => {
  const clock = new VirtualClock()
  api = await testApiServer(clock)
  let release: () => void = () => undefined
  const released = new Promise<void>((resolve) => {
    release = resolve
  })
  let isStuck = false
  const client = restClient({
    ...api.transport,
    request: (request) => (isStuck ? released.then(() => api.transport.request(request)) : api.transport.request(request)),
  })
  const sentAtMs: number[] = []
  // No renewal is answered either, as if the API server were very slow.
  const leaseClient = restClient({
    ...api.transport,
    request: (request) => {
      sentAtMs.push(clock.now())
      return released.then(() => api.transport.request(request))
    },
  })
  const identity = { kubeletVersion: 'v1.36.0+quorate.test', architecture: 'amd64' }
  const deps = { clock, random: seededRandom(2), logger: silentLogger }
  fleet = startFleet({ ...deps, client, leaseClient, identity, version: '0.0.0', nodes: manyNodes })
  await fleet.ready
  isStuck = true
  await clock.advance(10_000)
  release()
  expect(sentAtMs).toHaveLength(manyNodes.length)
  expect(new Set(sentAtMs).size).toBeLessThanOrEqual(41)
})

test('a change to a fake Node during its first status write does not cause a second write', async () => {
  const { clock, client } = await start([])
  const nodes = client.resource<Node>(resources.nodes)
  const node: Node = { metadata: { name: 'fake', annotations: { 'kwok.x-k8s.io/node': 'fake' } } }
  const count = transport.intercept
  transport.intercept = (request) => {
    if (request.path.startsWith('/api/v1/nodes/fake/status') && writes.length === 0) fleet.keeper.observed(node)
    return count(request)
  }
  await nodes.create(node)
  await turns(clock)
  expect(writes.filter((write) => write.endsWith('/status'))).toEqual(['PATCH /api/v1/nodes/fake/status'])
})

test("each of kwok's annotations and labels that has no effect gets one Warning event", async () => {
  const { clock, client } = await start([])
  const [nodes, pods] = [client.resource<Node>(resources.nodes), client.resource<Pod>(resources.pods)]
  const labels = { 'kwok.x-k8s.io/kwokctl-scale': 'node', type: 'kwok' }
  await nodes.create({ metadata: { name: 'good', labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } } })
  await nodes.create({ metadata: { name: 'typo', annotations: { 'kwok.x-k8s.io/node': 'true' } } })
  await pods.create(podOn('good', 'web', { annotations: { 'pod-ready.stage.kwok.x-k8s.io/delay': '5s', 'notkwok.x-k8s.io/a': '' } }))
  await turns(clock)
  const body = { metadata: { labels: { 'pod-container-running-failed.stage.kwok.x-k8s.io': 'true' } } }
  await pods.patch('default', 'web', { type: 'merge', body })
  await clock.advance(1_000)
  await turns(clock)
  const { items } = await client.resource<Event>(resources.events).list({ fieldSelector: 'reason=KwokSettingIgnored' })
  expect(items.map(({ involvedObject, count, message }) => `${involvedObject.name} ${count} ${message}`).sort()).toEqual([
    expect.stringMatching(/^typo 1 .*annotation kwok.x-k8s.io\/node\. Only a Node/),
    expect.stringMatching(/^web 1 .*annotation pod-ready.*sim.quorate.dev\/ready-after/),
    expect.stringMatching(/^web 1 .*label pod-container-running-failed.*exit-code/),
  ])
})

test("a node allows its own unsafe sysctls instead of the fleet's, and does not pass them on", async () => {
  const nodes = [{ name: 'own', allowedUnsafeSysctls: ['net.core.*'] }, { name: 'plain' }]
  const { clock, client } = await start(nodes, { allowedUnsafeSysctls: ['kernel.sem'] })
  const pods = client.resource<Pod>(resources.pods)
  const outcome = async (node: string, name: string) => {
    await pods.create(podOn(node, `${node}.${name}`, {}, { securityContext: { sysctls: [{ name, value: '1' }] } }))
    await clock.advance(2_000)
    const { status } = await pods.get('default', `${node}.${name}`)
    return status?.reason ?? status?.phase
  }

  expect(await outcome('own', 'net.core.somaxconn')).toBe('Running')
  expect(await outcome('plain', 'net.core.somaxconn')).toBe('SysctlForbidden')
  expect(await outcome('plain', 'kernel.sem')).toBe('Running')
  expect(await outcome('own', 'kernel.sem')).toBe('SysctlForbidden')
})

test('a crashed container waits no longer than the maximum restart period', async () => {
  const { clock, client } = await start([{ name: 'worker-1' }], { restartMsMax: 1_000 })
  const pods = client.resource<Pod>(resources.pods)

  await pods.create(podOn('worker-1', 'web', { annotations: { 'sim.quorate.dev/exit-after': '1s' } }))
  await clock.advance(20_000)

  expect((await pods.get('default', 'web')).status?.containerStatuses?.[0]?.restartCount).toBeGreaterThan(5)
})

test('the log counts the pod events beyond the rate limit', async () => {
  const warnings: string[] = []
  const { clock, client } = await start([{ name: 'worker-1' }], { logger: { ...silentLogger, warn: (text) => void warnings.push(text) } })
  const containers = Array.from({ length: 80 }, (_, at) => ({ name: `c${at}`, image: 'nginx' }))

  await client.resource<Pod>(resources.pods).create(podOn('worker-1', 'web', {}, { containers }))
  await clock.advance(20_000)

  expect(warnings).toEqual(['Dropped events because simulated pods exceeded their rate limit'])
})

async function outcomeOf(pod: Pod, clock: VirtualClock, ms = 2_000): Promise<string | undefined> {
  const pods = api.client.resource<Pod>(resources.pods)
  await pods.create(pod)
  await clock.advance(ms)
  const { status } = await pods.get('default', pod.metadata.name ?? '')
  const [container] = status?.containerStatuses ?? []
  return status?.reason ?? container?.lastState?.terminated?.reason ?? container?.state?.waiting?.reason ?? status?.phase
}

test('a pod on a kwok node that mounts only the root CA costs no request', async () => {
  const { clock, client } = await start([])
  await client.resource<Node>(resources.nodes).create({ metadata: { name: 'fake', annotations: { 'kwok.x-k8s.io/node': 'fake' } } })
  const paths: string[] = []
  transport.intercept = ({ path }) => void paths.push(path)

  expect(await outcomeOf(podOn('fake'), clock)).toBe('Running')
  expect(paths.filter((path) => path.includes('configmaps'))).toEqual([])
})

const storedRecord: ConfigMap = {
  metadata: { namespace: 'kube-system', name: 'quorate-copy-source-v1' },
  data: { references: 'secret/default/db\nsecret/default/db/password', sysctls: 'kernel.sem' },
}

test.each([
  ['only the entries of its record', storedRecord, ['Running', 'CreateContainerConfigError', 'Running', 'SysctlForbidden']],
  ['everything without a record', undefined, ['Running', 'Running', 'Running', 'Running']],
])('a copy that starts again excuses %s', async (_, record, expected) => {
  const { clock, client } = await start([])
  await fleet.stop()
  if (record) await client.resource(resources.configMaps).create(record)
  fleet = startOn(transport, clock, [{ name: 'a' }], 0, { copy: 'recorded' })
  await fleet.ready
  const specs = [
    ...['db', 'other'].map((name) => ({ containers: [{ name: 'main', image: 'a', envFrom: [{ secretRef: { name } }] }] })),
    ...['kernel.sem', 'net.core.somaxconn'].map((name) => ({ securityContext: { sysctls: [{ name, value: '1' }] } })),
  ]
  const outcomes = []
  for (const [at, spec] of specs.entries()) outcomes.push(await outcomeOf(podOn('a', `pod-${at}`, {}, spec), clock))

  expect(outcomes).toEqual(expected)
})

const using = (memory: string, more = {}) => ({ annotations: { 'sim.quorate.dev/memory': memory, ...more } })
const limited = (memory: string) => ({ containers: [{ name: 'main', image: 'a', resources: { limits: { memory } } }] })

test.each([
  ['above its limit', using('65Mi'), limited('64Mi'), 'OOMKilled'],
  ['above its limit, with a later exit', using('65Mi', { 'sim.quorate.dev/exit-after': '1h' }), limited('64Mi'), 'OOMKilled'],
  ["above its pod's limit", using('65Mi'), { resources: { limits: { memory: '64Mi' } } }, 'OOMKilled'],
  ['at its limit', using('64Mi'), limited('64Mi'), 'Running'],
  ['without a limit or a threshold', using('7.9Gi'), {}, 'Running'],
  ['that is not scripted', {}, limited('8Mi'), 'Running'],
])('a container with a memory usage %s', async (_, metadata, spec, outcome) => {
  const { clock } = await start([{ name: 'a' }])

  expect(await outcomeOf(podOn('a', 'web', metadata, spec), clock, 15_000)).toBe(outcome)
})

test.each<[string, Partial<FleetNode>]>([
  ['a quantity', { evictionHard: { 'memory.available': '2Gi' } }],
  ['a percentage', { evictionHard: { 'memory.available': '25%' } }],
  ['a reservation', { evictionHard: { 'memory.available': '1Gi' }, allocatable: { cpu: '4', memory: '6Gi', pods: '110' } }],
])('a node evicts its largest scripted pod and has MemoryPressure for five minutes (%s)', async (_, settings) => {
  const { clock, client } = await start([{ name: 'a', ...settings }])
  const pressure = async () =>
    (await client.resource<Node>(resources.nodes).get('', 'a')).status?.conditions?.find(({ type }) => type === 'MemoryPressure')?.status
  await outcomeOf(podOn('a', 'plain'), clock)
  expect([await outcomeOf(podOn('a', 'large', using('6Gi')), clock, 15_000), await pressure()]).toEqual(['Running', 'False'])

  await outcomeOf(podOn('a', 'small', using('1Mi')), clock, 40_000)
  const { items } = await client.resource<Pod>(resources.pods).list()
  expect(items.map(({ metadata, status }) => `${metadata.name} ${status?.reason ?? status?.phase}`)).toEqual([
    'large Evicted',
    'plain Running',
    'small Running',
  ])
  expect(await pressure()).toBe('True')
  await clock.advance(300_000)
  expect(await pressure()).toBe('False')
})
