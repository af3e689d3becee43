import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Event, Node, Pod, PodSpec } from '../../api/types/core-v1.js'
import type { DeviceTaint, DeviceToleration, ResourceClaim, ResourceSlice } from '../../api/types/resource-v1.js'
import { timestamp } from '../../base/clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { deviceTaintEvictionController } from './device-taint-eviction.js'

describe('device-taint-eviction-controller (KEP-5055)', () => {
  let clock: VirtualClock
  let run: TestControllers
  beforeEach(async () => {
    clock = new VirtualClock()
    run = await runTestControllers({
      clock,
      controllers: [deviceTaintEvictionController()],
      prepare: async (client) => {
        await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
        await client.resource<Node>(resources.nodes).create({ metadata: { name: 'n' } })
        await client.resource<ResourceSlice>(resources.resourceSlices).create(slice(1))
      },
    })
  })
  afterEach(() => run.stop())

  const slice = (generation: number, taints: DeviceTaint[] = []): ResourceSlice => ({
    metadata: { name: `s${generation}` },
    spec: {
      driver: 'd.example.com',
      nodeName: 'n',
      pool: { name: 'n', generation, resourceSliceCount: 1 },
      devices: [{ name: 'gpu', ...(taints.length > 0 ? { taints } : {}) }],
    },
  })
  const taint = (effect: DeviceTaint['effect']): DeviceTaint => ({ key: 'broken', value: 'yes', effect })
  const taintDevice = async (...taints: DeviceTaint[]) => {
    const slices = run.client.resource<ResourceSlice>(resources.resourceSlices)
    const old = await slices.get('', 's1')
    await slices.update({ ...old, spec: slice(1, taints).spec })
  }

  /** Creates a scheduled pod and the ResourceClaim that holds its device. */
  const podWithDevice = (...tolerations: DeviceToleration[]): Promise<void> =>
    podWith({ containers: [{ name: 'c', image: 'i' }], resourceClaims: [{ name: 'rc', resourceClaimName: 'rc' }] }, tolerations)
  async function podWith(spec: PodSpec, tolerations: DeviceToleration[] = []): Promise<void> {
    const pod = await run.client.resource<Pod>(resources.pods).create({
      metadata: { name: 'p', namespace: 'default' },
      spec: { nodeName: 'n', ...spec },
    })
    const claims = run.client.resource<ResourceClaim>(resources.resourceClaims)
    const claim = await claims.create({
      metadata: { name: 'rc', namespace: 'default' },
      spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'any' } }] } },
    })
    const result = { request: 'r', driver: 'd.example.com', pool: 'n', device: 'gpu', ...(tolerations.length > 0 ? { tolerations } : {}) }
    const reservedFor = [{ resource: 'pods', name: 'p', uid: pod.metadata.uid ?? '' }]
    await claims.updateStatus({ ...claim, status: { allocation: { devices: { results: [result] } }, reservedFor } })
    await run.settled()
  }
  const pod = () => run.get<Pod>(resources.pods, 'default', 'p')
  const isLeaving = async () => (await pod()).metadata.deletionTimestamp !== undefined
  const said = async () => (await run.list<Event>(resources.events, 'default')).map(({ message }) => message)

  it('predicts the evictions of a DeviceTaintRule, and then carries them out', async () => {
    await podWithDevice()
    const rules = run.client.resource(resources.deviceTaintRules)
    const condition = async () => (await rules.get('', 'rule')).status?.conditions?.[0]
    await rules.create({ metadata: { name: 'other' }, spec: { deviceSelector: { device: 'disk' }, taint: taint('NoExecute') } })
    await rules.create({ metadata: { name: 'rule' }, spec: { deviceSelector: { pool: 'n' }, taint: taint('None') } })
    await run.settled()
    expect(await isLeaving()).toBe(false)
    expect(await condition()).toMatchObject({
      reason: 'NoEffect',
      message: expect.stringContaining('evict 1 pod in 1 namespace') as string,
    })
    await rules.patch('', 'rule', { type: 'merge', body: { spec: { taint: { effect: 'NoExecute' } } } })
    await run.settled()
    expect(await isLeaving()).toBe(true)
    await clock.advance(1_000)
    await run.eventually(async () =>
      expect(await condition()).toMatchObject({ status: 'False', reason: 'Completed', observedGeneration: 2 }),
    )
  })

  it('evicts a pod whose device gets a NoExecute taint, and reports the reason', async () => {
    await podWithDevice()
    await taintDevice(taint('NoSchedule'))
    await run.settled()
    expect(await isLeaving()).toBe(false)
    await taintDevice(taint('NoSchedule'), taint('NoExecute'))
    await run.eventually(async () => expect(await isLeaving()).toBe(true))
    expect((await pod()).status?.conditions).toContainEqual(
      expect.objectContaining({ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByDeviceTaintManager' }),
    )
    await run.eventually(async () => expect(await said()).toEqual(['Marking for deletion']))
  })

  it('evicts a pod whose extended resource is a tainted device, once its status names the ResourceClaim', async () => {
    await podWith({ containers: [{ name: 'c', image: 'i', resources: { limits: { 'example.com/gpu': '1' } } }] })
    await taintDevice(taint('NoExecute'))
    await run.settled()
    expect(await isLeaving()).toBe(false)
    const requestMappings = [{ containerName: 'c', resourceName: 'example.com/gpu', requestName: 'r' }]
    const status = { extendedResourceClaimStatus: { resourceClaimName: 'rc', requestMappings } }
    await run.client.resource<Pod>(resources.pods).updateStatus({ ...(await pod()), status })
    await run.eventually(async () => expect(await isLeaving()).toBe(true))
  })

  it('waits for the shortest tolerationSeconds, and cancels when the taint is removed', async () => {
    const forSeconds = (tolerationSeconds: number): DeviceToleration => ({ operator: 'Exists', effect: 'NoExecute', tolerationSeconds })
    await podWithDevice(forSeconds(60), forSeconds(30))
    await taintDevice({ ...taint('NoExecute'), timeAdded: timestamp(clock.now()) })
    await run.settled()
    await taintDevice()
    await run.eventually(async () => expect(await said()).toEqual(['Cancelling deletion']))
    await taintDevice({ ...taint('NoExecute'), timeAdded: timestamp(clock.now()) })
    await run.settled()
    await clock.advance(28_000)
    await run.settled()
    expect(await isLeaving()).toBe(false)
    await clock.advance(3_000)
    await run.eventually(async () => expect(await isLeaving()).toBe(true))
  })

  it('keeps a pod only while it tolerates every NoExecute taint', async () => {
    await podWithDevice({ key: 'broken', operator: 'Exists', effect: 'NoExecute' })
    await taintDevice(taint('NoExecute'))
    await run.settled()
    expect(await isLeaving()).toBe(false)
    await taintDevice({ ...taint('NoExecute'), key: 'other' })
    await run.eventually(async () => expect(await isLeaving()).toBe(true))
  })

  it.each([
    [undefined, false],
    ['NoSchedule', true],
  ] as const)('with a toleration of the effect %s, evicts: %s', async (effect, isEvicted) => {
    await podWithDevice({ key: 'broken', operator: 'Exists', effect })
    await taintDevice(taint('NoExecute'))
    await run.settled()
    await run.eventually(async () => expect(await isLeaving()).toBe(isEvicted))
  })

  it('uses only the newest generation of a pool', async () => {
    await podWithDevice()
    await run.client.resource<ResourceSlice>(resources.resourceSlices).create(slice(2))
    await taintDevice(taint('NoExecute'))
    await run.settled()
    expect(await isLeaving()).toBe(false)
  })
})
