import { afterEach, expect, test } from 'vitest'
import { isReady } from '../api/conditions.js'
import type { Event, Node, Pod, PodSpec } from '../api/types/core-v1.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { startCluster } from './cluster.js'

let cluster: Awaited<ReturnType<typeof startCluster>>
afterEach(() => cluster.stop())

const nodes = () => cluster.client.resource<Node>(resources.nodes)
const pods = () => cluster.client.resource<Pod>(resources.pods)
const kwok = { 'kwok.x-k8s.io/node': 'fake' }
const longAgo = '2020-01-01T00:00:00Z'

async function start(options: Parameters<typeof startCluster>[0] = {}): Promise<void> {
  cluster = await startCluster({ clock: new VirtualClock(), nodes: 0, ...options })
}

function createNode(name: string, rest: Partial<Node> = {}): Promise<Node> {
  return nodes().create({ metadata: { name, annotations: kwok }, ...rest })
}

function createPod(name: string, nodeName: string, spec: Partial<PodSpec> = {}): Promise<Pod> {
  return pods().create({
    metadata: { name, namespace: 'default' },
    spec: { nodeName, containers: [{ name: 'app', image: 'app' }], ...spec },
  })
}

/** Creates a pod with the status of a v1.31 kubelet. Its node selector matches no node. */
async function createRunningPod(name: string, nodeName: string, podIP: string, spec: Partial<PodSpec> = {}): Promise<Pod> {
  await createPod(name, nodeName, {
    ...spec,
    nodeSelector: { pool: 'renamed' },
    readinessGates: [{ conditionType: 'example.com/target' }],
    initContainers: [
      { name: 'setup', image: 'app' },
      { name: 'proxy', image: 'app', restartPolicy: 'Always' },
    ],
  })
  const running = (container: string) => ({
    name: container,
    containerID: `containerd://${container}`,
    image: 'sha256:1',
    imageID: 'app@sha256:2',
    ready: true,
    restartCount: 3,
    state: { running: { startedAt: longAgo } },
  })
  const status = {
    phase: 'Running',
    podIP,
    conditions: ['Ready', 'ContainersReady', 'Initialized', 'example.com/target'].map((type) => ({ type, status: 'True' })),
    initContainerStatuses: [{ ...running('setup'), state: { terminated: { exitCode: 0 } } }, running('proxy')],
    containerStatuses: [running('app')],
  }
  return pods().patch('default', name, { type: 'merge', body: { status } }, { subresource: 'status' })
}

test.each([
  ['kill', 1],
  ['pause', 0],
] as const)('after %s, a kwok node is not ready, and its containers restart %i times', async (verb, restartCount) => {
  await start()
  await createNode('a')
  await createPod('web', 'a')
  await cluster.advance('10s')
  await cluster[verb]('a')
  await cluster.advance('70s')
  expect(isReady(await nodes().get('', 'a'))).toBe(false)
  await cluster.start('a')
  await cluster.advance('15s')
  const pod = await pods().get('default', 'web')
  expect([isReady(await nodes().get('', 'a')), isReady(pod)]).toEqual([true, true])
  expect(pod.status?.containerStatuses).toMatchObject([{ restartCount }])
})

test('a Node that replaces a killed one runs, and a Node that is not simulated cannot be killed', async () => {
  await start()
  await createNode('a')
  await cluster.kill('a')
  await nodes().delete('', 'a')
  await createNode('a')
  await nodes().create({ metadata: { name: 'plain' } })
  await cluster.advance('70s')
  expect(isReady(await nodes().get('', 'a'))).toBe(true)
  await expect(cluster.kill('plain')).rejects.toThrow('is not simulated')
})

test("a real kubelet's pod keeps its status and its place until something changes", async () => {
  await start()
  await createPod('early', 'a')
  const before = await createRunningPod('web', 'a', '192.0.2.77')
  const addresses = ['192.0.2.10', '192.0.2.11'].map((address) => ({ type: 'InternalIP' as const, address }))
  await createNode('a', { status: { addresses, capacity: { pods: '1' } } })
  await cluster.advance('1m')
  expect(await pods().get('default', 'web')).toEqual(before)
  expect((await pods().get('default', 'early')).status?.reason).toBe('OutOfpods')

  const body = { status: { conditions: [{ type: 'example.com/target', status: 'False' }] } }
  await pods().patch('default', 'web', { type: 'strategic', body }, { subresource: 'status' })
  await cluster.advance('1s')
  const after = await pods().get('default', 'web')
  expect(isReady(after)).toBe(false)
  expect(after.status).toMatchObject({ podIP: '192.0.2.77', containerStatuses: before.status?.containerStatuses })
})

test('a kwok node keeps its own status, and its pressure keeps pods out', async () => {
  await start()
  const status = {
    capacity: { cpu: '8', pods: '20' },
    allocatable: { cpu: '7', pods: '20' },
    addresses: [{ type: 'InternalIP', address: '192.0.2.10' }],
    images: [{ names: ['app'] }],
    nodeInfo: { kubeletVersion: 'v1.31.2-eks', architecture: 's390x', operatingSystem: 'windows' },
  }
  const conditions = ['DiskPressure', 'KernelDeadlock'].map((type) => ({ type, status: 'True', reason: 'Given' }))
  await createNode('a', { status: { ...status, conditions } } as Node)
  await createPod('web', 'a')
  await cluster.advance('6m')
  const node = await nodes().get('', 'a')
  expect(node.status).toMatchObject(status)
  expect(node.status?.conditions?.filter(({ reason }) => reason === 'Given')).toMatchObject(conditions)
  expect(isReady(node)).toBe(true)
  expect((await pods().get('default', 'web')).status?.reason).toBe('Evicted')
})

test('pods beyond the podCIDR run, and avoid the addresses of nodes and of pods on a killed node', async () => {
  await start({ controllers: ['*', '-node-ipam-controller'] })
  await createRunningPod('old', 'dead', '10.0.0.2')
  await createNode('dead', { status: { addresses: [{ type: 'InternalIP', address: '10.0.0.3' }] } })
  await createNode('a', { spec: { podCIDR: '10.244.0.0/30' } })
  await cluster.advance('1s')
  await cluster.kill('dead')
  for (const name of ['web-1', 'web-2']) await createPod(name, 'a')
  await cluster.advance('1s')
  expect((await pods().list()).items.map(({ status }) => status?.podIP)).toEqual(['10.0.0.2', '10.244.0.2', '10.0.0.4'])
})

const unsafeSysctl = { securityContext: { sysctls: [{ name: 'net.core.somaxconn', value: '1024' }] } }

test.each(['kwok', 'configured'])('a %s node runs no pod that a real kubelet refuses, and says why', async (kind) => {
  await start()
  const limited = (limits: Record<string, string>) => ({ containers: [{ name: 'app', image: 'app', resources: { limits } }] })
  const refused: Record<string, [Partial<PodSpec>, string]> = {
    cpu: [limited({ cpu: '2k' }), 'enough resource: cpu'],
    pages: [limited({ cpu: '1', 'hugepages-2Mi': '2Mi' }), 'enough resource: hugepages'],
    selector: [{ nodeSelector: { pool: 'other' } }, 'NodeAffinity'],
    os: [{ os: { name: 'windows' } }, 'OS field'],
    label: [{}, '`kubernetes.io/os` label'],
    sysctl: [unsafeSysctl, 'forbidden sysctl'],
    root: [{ securityContext: { runAsNonRoot: true, runAsUser: 0 } }, 'non-root policy'],
    fqdn: [{ setHostnameAsFQDN: true, subdomain: 'a'.repeat(50) }, 'is too long'],
    image: [{ containers: [{ name: 'app', image: 'App' }] }, 'InvalidImageName'],
  }
  for (const [name, [spec]] of Object.entries(refused)) await createPod(name, 'a', spec)
  await pods().patch('default', 'label', { type: 'merge', body: { metadata: { labels: { 'kubernetes.io/os': 'windows' } } } })
  await createPod('good', 'a', { securityContext: { runAsNonRoot: true } })
  if (kind === 'kwok') await createNode('a', { status: { capacity: { cpu: '4' } } })
  else cluster.setNodes([{ name: 'a' }])
  await cluster.advance('5s')
  expect((await pods().list()).items.filter(isReady).map(({ metadata }) => metadata.name)).toEqual(['good'])
  const { items } = await cluster.client.resource<Event>(resources.events).list({ fieldSelector: 'type=Warning' })
  for (const [name, [, why]] of Object.entries(refused))
    expect(items.find(({ involvedObject }) => involvedObject.name === name)?.message).toContain(why)
})

test('an unsafe sysctl stays forbidden although a running pod has it', async () => {
  await start()
  await createRunningPod('old', 'a', '192.0.2.77', unsafeSysctl)
  await createNode('a')
  await createPod('new', 'a', unsafeSysctl)
  await cluster.advance('1s')
  expect(isReady(await pods().get('default', 'old'))).toBe(true)
  expect((await pods().get('default', 'new')).status?.reason).toBe('SysctlForbidden')
})

const needsSecret = { containers: [{ name: 'app', image: 'app', envFrom: [{ secretRef: { name: 'db' } }] }] }

test('a new pod waits for its Secret, and a pod that is already Running does not', async () => {
  await start()
  await createPod('old', 'a', needsSecret)
  await pods().patch('default', 'old', { type: 'merge', body: { status: { phase: 'Running' } } }, { subresource: 'status' })
  await createNode('a')
  await createPod('new', 'a', needsSecret)
  await cluster.advance('5s')
  expect((await pods().list()).items.filter(isReady).map(({ metadata }) => metadata.name)).toEqual(['old'])
  await cluster.client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'db' } })
  await cluster.advance('15s')
  expect(isReady(await pods().get('default', 'new'))).toBe(true)
})

test('a pod does not wait for its Secret in a permissive cluster', async () => {
  await start({ permissive: true })
  await createNode('a')
  await createPod('new', 'a', needsSecret)
  await cluster.advance('1s')
  expect(isReady(await pods().get('default', 'new'))).toBe(true)
})
