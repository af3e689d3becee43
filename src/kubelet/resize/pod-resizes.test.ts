import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Pod, ResourceRequirements } from '../../api/types/core-v1.js'
import { RuntimeError } from '../runtime.js'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

/** A simulated runtime that records resizes and can fail them. */
class ResizableRuntime extends SimRuntime {
  readonly given: string[] = []
  error: string | undefined

  override async resizePod(pod: Pod, had: ReadonlyMap<string, ResourceRequirements>): Promise<void> {
    if (this.error) throw new RuntimeError('ResizeError', this.error)
    const { name, resources: now } = pod.spec?.containers[0] ?? { name: '' }
    this.given.push(`${had.get(name)?.requests?.cpu} -> ${now?.requests?.cpu}`)
  }
}

let node: SimKubelet<ResizableRuntime>

beforeEach(async () => {
  node = await SimKubelet.start((options) => new ResizableRuntime(options))
})
afterEach(() => node.stop())

const get = (name: string) => node.get(name)
const run = (name: string, cpu: string, more: object = {}, spec: object = {}) =>
  node.run(name, { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } }, ...more }], ...spec })
async function resize(name: string, cpu: string): Promise<void> {
  const body = { spec: { containers: [{ name: 'c', resources: { requests: { cpu } } }] } }
  await node.pods.patch('default', name, { type: 'strategic', body }, { subresource: 'resize' })
  await node.turns()
}
const condition = async (name: string, type: string) => (await get(name)).status?.conditions?.find((each) => each.type === type)
const cpuOf = async (name: string) => {
  const [status] = (await get(name)).status?.containerStatuses ?? []
  return [status?.allocatedResources?.cpu, status?.resources?.requests?.cpu]
}
const reasons = async (name: string) =>
  (await node.eventsOf(name)).filter(({ reason }) => reason?.startsWith('Resize')).map(({ reason }) => reason)

test('a resize that fits is allocated and applied without a restart (KEP-1287)', async () => {
  await run('web', '500m')
  await resize('web', '1')
  expect(node.runtime.given).toEqual(['500m -> 1'])
  expect(await cpuOf('web')).toEqual(['1', '1'])
  const { status, metadata } = await get('web')
  expect(status).toMatchObject({ observedGeneration: metadata.generation, containerStatuses: [{ restartCount: 0 }] })
  expect(status?.conditions?.map(({ type }) => type)).not.toContain('PodResizeInProgress')
  expect(await reasons('web')).toEqual(['ResizeStarted', 'ResizeCompleted'])
})

test('a resize that does not fit is deferred until there is room', async () => {
  await run('web', '500m')
  await run('other', '1')
  await resize('web', '1500m')
  expect(await condition('web', 'PodResizePending')).toMatchObject({
    status: 'True',
    reason: 'Deferred',
    observedGeneration: 2,
    message: "Node didn't have enough resource: cpu, requested: 1500, used: 1000, capacity: 2000",
  })
  expect(await cpuOf('web')).toEqual(['500m', '500m'])
  await node.pods.delete('default', 'other')
  await node.turns(3_000)
  expect(await cpuOf('web')).toEqual(['1500m', '1500m'])
  expect(await condition('web', 'PodResizePending')).toBeUndefined()
  expect(node.runtime.given).toEqual(['500m -> 1500m'])
})

test("the resize policy RestartContainer overrides the pod's restart policy", async () => {
  const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }]
  await run('web', '500m', { resizePolicy }, { restartPolicy: 'OnFailure' })
  await resize('web', '1')
  await node.turns(5_000)
  await node.turns(5_000)
  expect((await get('web')).status).toMatchObject({ phase: 'Running', containerStatuses: [{ restartCount: 1, ready: true }] })
  expect(await cpuOf('web')).toEqual(['1', '1'])
  // Only the pod's cgroup is updated in place.
  expect(node.runtime.given).toEqual(['1 -> 1'])
  expect(await condition('web', 'PodResizeInProgress')).toBeUndefined()
})

test('a runtime error is reported and retried', async () => {
  await run('web', '500m')
  node.runtime.error = 'attempting to set container "c" memory limit (1) below current usage (2)'
  await resize('web', '1')
  expect(await condition('web', 'PodResizeInProgress')).toMatchObject({ reason: 'Error', message: node.runtime.error })
  expect(await cpuOf('web')).toEqual(['1', '500m'])
  node.runtime.error = undefined
  await node.turns(10_000)
  expect(await cpuOf('web')).toEqual(['1', '1'])
  expect(await condition('web', 'PodResizeInProgress')).toBeUndefined()
  expect(await reasons('web')).toEqual(['ResizeStarted', 'ResizeError', 'ResizeCompleted'])
})

test('a restarted kubelet applies a resize that was requested while it was down', async () => {
  await run('web', '500m')
  await node.restart(() => resize('web', '1'))
  await node.turns(1_000)
  expect(node.runtime.given).toEqual(['500m -> 1'])
  expect(await cpuOf('web')).toEqual(['1', '1'])
})

test('pod-level resources can be resized (KEP-5419)', async () => {
  const resources = { requests: { cpu: '500m' }, limits: { cpu: '1' } }
  await node.run('web', { resources, containers: [{ name: 'c', image: 'i' }] })
  expect((await get('web')).status).toMatchObject({ allocatedResources: { cpu: '500m' }, resources })
  const wanted = { requests: { cpu: '1' }, limits: { cpu: '2' } }
  await node.pods.patch('default', 'web', { type: 'strategic', body: { spec: { resources: wanted } } }, { subresource: 'resize' })
  await node.turns()
  expect(node.runtime.given).toHaveLength(1)
  expect((await get('web')).status).toMatchObject({ allocatedResources: { cpu: '1' }, resources: wanted })
  expect(await reasons('web')).toEqual(['ResizeStarted', 'ResizeCompleted'])
})

test.each([
  ['8Mi', '16Mi'],
  [undefined, '16Mi'],
  ['8Mi', undefined],
])('changing the sizeLimit of a memory-backed volume from %s to %s is a resize', async (before, after) => {
  const volumes = (sizeLimit) => [{ name: 'cache', emptyDir: { medium: 'Memory', sizeLimit } }]
  await run('web', '500m', {}, { volumes: volumes(before) })
  await node.pods.patch('default', 'web', { type: 'merge', body: { spec: { volumes: volumes(after) } } }, { subresource: 'resize' })
  await node.turns()
  const completed = (await node.eventsOf('web')).find(({ reason }) => reason === 'ResizeCompleted')
  expect(/"sizeLimit":"(\w+)"/.exec(completed.message)?.[1]).toBe(after)
  expect(node.runtime.given).toHaveLength(1)
  expect(await reasons('web')).toEqual(['ResizeStarted', 'ResizeCompleted'])
})

test("a resize of a container that is not running updates the pod's cgroup without events", async () => {
  const containers = [{ name: 'c', image: 'i', resources: { requests: { cpu: '500m' } } }]
  await node.run('web', { containers }, { 'sim.quorate.dev/c.image-pull-error': 'not found' })
  await resize('web', '1')
  expect(node.runtime.given).toHaveLength(1)
  expect(await reasons('web')).toEqual([])
})

test("kube-scheduler's evaluation of a deferred resize stays until the kubelet tries the resize again", async () => {
  const type = 'SchedulerEvaluationCompleted'
  const evaluate = async () => {
    const body = { status: { conditions: [{ type, status: 'True', reason: 'DeferredPodResize' }] } }
    await node.pods.patch('default', 'web', { type: 'strategic', body }, { subresource: 'status' })
    await node.turns(1_000)
  }
  await run('large', '1')
  await run('web', '500m')
  await resize('web', '1500m')
  for (const [cpu, reason] of [
    ['750m', 'Deferred'],
    ['500m', undefined],
  ] as const) {
    await evaluate()
    expect(await condition('web', type)).toBeDefined()
    await resize('large', cpu)
    expect((await condition('web', 'PodResizePending'))?.reason).toBe(reason)
    expect(await condition('web', type)).toBeUndefined()
  }
})
