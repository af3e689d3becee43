import { afterEach, expect, test } from 'vitest'
import { isReady } from '../api/conditions.js'
import type { Node, Pod, PodSpec } from '../api/types/core-v1.js'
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
async function createRunningPod(name: string, nodeName: string, podIP: string): Promise<Pod> {
  await createPod(name, nodeName, {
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
