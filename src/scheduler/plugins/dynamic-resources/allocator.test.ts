import { describe, expect, it } from 'vitest'
import type {
  Device,
  DeviceAttribute,
  DeviceClaim,
  DeviceConstraint,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '../../../api/types/resource-v1.js'
import { node } from '../../testdata/scheduler.js'
import { allocate, type DeviceSnapshot, UnusablePoolError } from './allocator.js'

const gpu = (name: string, model: string, more: Partial<Device> = {}): Device => ({
  name,
  attributes: { model: { string: model } },
  ...more,
})
const slice = (nodeName: string, devices: Device[], more: Partial<ResourceSlice['spec']> = {}): ResourceSlice => ({
  metadata: { name: nodeName },
  spec: { driver: 'gpu.test', nodeName, pool: { name: nodeName, generation: 1, resourceSliceCount: 1 }, devices, ...more },
})
const claim = (devices: DeviceClaim): ResourceClaim => ({ metadata: { name: 'c', namespace: 'n' }, spec: { devices } })
const wants = (count: number, expression?: string): ResourceClaim =>
  claim({
    requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', count, ...(expression ? { selectors: [{ cel: { expression } }] } : {}) } }],
  })
const world = (
  slices: ResourceSlice[],
  allocated: string[] = [],
  shares: Record<string, Record<string, string>[]> = {},
): DeviceSnapshot => ({
  slices,
  allocated: new Set(allocated),
  shares: new Map(Object.entries(shares)),
  newShareId: () => 'share',
  classOf: (name) => (name === 'gpu' ? { metadata: { name }, spec: {} } : undefined),
})
const chosen = (of: ResourceClaim, on: DeviceSnapshot) =>
  allocate([of], node('a'), on)?.[0]?.devices?.results?.map(({ request, device }) => `${request}=${device}`)

describe('devices for a claim', () => {
  const two = [slice('a', [gpu('g0', 'small'), gpu('g1', 'big')])]
  it('are free, accessible from the node, and as many as requested', () => {
    expect(chosen(wants(2), world(two))).toEqual(['r=g0', 'r=g1'])
    expect(chosen(wants(1), world(two, ['gpu.test/a/g0']))).toEqual(['r=g1'])
    expect(chosen(wants(2), world(two, ['gpu.test/a/g0']))).toBeUndefined()
    expect(chosen(wants(1), world([slice('b', [gpu('g0', 'small')])]))).toBeUndefined()
    expect(allocate([wants(1)], node('a'), world(two))?.[0]?.nodeSelector).toEqual({
      nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a'] }] }],
    })
  })
  it('are selected by expressions, which may fail', () => {
    expect(chosen(wants(1, "device.attributes['gpu.test'].model == 'big'"), world(two))).toEqual(['r=g1'])
    expect(chosen(wants(1, "device.driver == 'other'"), world(two))).toBeUndefined()
    expect(() => chosen(wants(1, "device.attributes['gpu.test'].colour == 'red'"), world(two))).toThrow(
      /claim n\/c: selector #0: .*no such key/,
    )
  })
  it('are selected with includes, whether the attribute is a list or a single value', () => {
    const models = [{ strings: ['small', 'big'] }, { string: 'big' }, { string: 'bigger' }, { strings: ['small'] }]
    const slices = [
      slice(
        'a',
        models.map((model, i) => ({ name: `g${i}`, attributes: { model } })),
      ),
    ]
    const big = "device.attributes['gpu.test'].model.includes('big')"
    expect(chosen(wants(2, big), world(slices))).toEqual(['r=g0', 'r=g1'])
    expect(chosen(wants(3, big), world(slices))).toBeUndefined()
  })
  it('come from complete pools and have no taint', () => {
    const halfPool = { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } }
    expect(chosen(wants(1), world([slice('a', [gpu('g0', 'small')], halfPool)]))).toBeUndefined()
    expect(chosen(wants(1), world([slice('a', [gpu('g0', 'x', { taints: [{ key: 'k', effect: 'NoSchedule' }] })])]))).toBeUndefined()
  })
  it('follow firstAvailable and matchAttribute', () => {
    const [small, big] = ['small', 'big'].map((model) => [{ cel: { expression: `device.attributes['gpu.test'].model == '${model}'` } }])
    const firstAvailable = [
      { name: 'two-big', deviceClassName: 'gpu', count: 2, ...(big ? { selectors: big } : {}) },
      { name: 'one-small', deviceClassName: 'gpu', ...(small ? { selectors: small } : {}) },
    ]
    expect(chosen(claim({ requests: [{ name: 'r', firstAvailable }] }), world(two))).toEqual(['r/one-small=g0'])
    const alike = {
      requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', count: 2 } }],
      constraints: [{ matchAttribute: 'gpu.test/model' }],
    }
    expect(chosen(claim(alike), world(two))).toBeUndefined()
    expect(chosen(claim(alike), world([slice('a', [gpu('g0', 'x'), gpu('g1', 'y'), gpu('g2', 'x')])]))).toEqual(['r=g0', 'r=g2'])
  })
  it('are limited also if a count is too large for a number', () => {
    const huge = (2n ** 63n - 1n) as unknown as number
    expect(() => chosen(wants(huge), world(two))).toThrow('exceeds the claim limit of 32')
    const firstAvailable = [
      { name: 'many', deviceClassName: 'gpu', count: huge },
      { name: 'one', deviceClassName: 'gpu' },
    ]
    expect(chosen(claim({ requests: [{ name: 'r', firstAvailable }] }), world(two))).toEqual(['r/one=g0'])
  })
  it('consume the shared counters of a partitioned device', () => {
    const counters = (value: string) => ({ memory: { value } })
    const part = (name: string) => gpu(name, 'x', { consumesCounters: [{ counterSet: 'card', counters: counters('40Gi') }] })
    const shared = slice('a', [], {
      sharedCounters: [{ name: 'card', counters: counters('80Gi') }],
      pool: { name: 'a', generation: 1, resourceSliceCount: 2 },
    })
    const parts = slice('a', [part('p0'), part('p1'), part('p2')], { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } })
    expect(chosen(wants(2), world([shared, parts]))).toEqual(['r=p0', 'r=p1'])
    expect(chosen(wants(3), world([shared, parts]))).toBeUndefined()
  })
  it('use up a fractional counter exactly', () => {
    const consumesCounters = [{ counterSet: 'card', counters: { cores: { value: '100m' } } }]
    const parts = ['p0', 'p1', 'p2', 'p3'].map((name) => gpu(name, 'x', { consumesCounters }))
    const slices = [slice('a', parts, { sharedCounters: [{ name: 'card', counters: { cores: { value: '300m' } } }] })]
    expect(chosen(wants(3), world(slices))).toHaveLength(3)
    expect(chosen(wants(4), world(slices))).toBeUndefined()
  })
  it('can be shared by consumable capacity (KEP-5075)', () => {
    const requestPolicy = { default: '1Gi', validRange: { min: '1Gi', step: '2Gi' } }
    const shared = gpu('g0', 'x', { allowMultipleAllocations: true, capacity: { memory: { value: '8Gi', requestPolicy } } })
    const part = (memory?: string): ResourceClaim =>
      claim({ requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', ...(memory ? { capacity: { requests: { memory } } } : {}) } }] })
    const given = (of: ResourceClaim, taken: string) =>
      allocate([of], node('a'), world([slice('a', [shared])], [], { 'gpu.test/a/g0': [{ memory: taken }] }))?.[0]?.devices?.results?.[0]
    expect(given(part('2Gi'), '5Gi')).toMatchObject({ device: 'g0', shareID: 'share', consumedCapacity: { memory: '3Gi' } })
    expect(given(part('2Gi'), '6Gi')).toBeUndefined()
    expect(given(part(), '7Gi')).toMatchObject({ consumedCapacity: { memory: '1Gi' } })
    const whole = slice('a', [gpu('g0', 'x', { capacity: { memory: { value: '8Gi' } } })])
    expect(chosen(part('8Gi'), world([whole]))).toEqual(['r=g0'])
    expect(chosen(part('9Gi'), world([whole]))).toBeUndefined()
  })
  it('with binding conditions are the last choice, and can bind the claim to the node (KEP-5007)', () => {
    const slow = gpu('g0', 'x', { bindingConditions: ['ready'], bindingFailureConditions: ['broken'], bindsToNode: true })
    const pool = (name: string) => ({ nodeName: undefined, allNodes: true, pool: { name, generation: 1, resourceSliceCount: 1 } })
    const slices = [slice('a', [slow], pool('1')), slice('b', [gpu('g1', 'x')], pool('2'))] as ResourceSlice[]
    expect(chosen(wants(1), world(slices))).toEqual(['r=g1'])
    const [allocation] = allocate([wants(1)], node('a'), world(slices, ['gpu.test/2/g1'])) ?? []
    expect(allocation?.devices?.results?.[0]).toMatchObject({ bindingConditions: ['ready'], bindingFailureConditions: ['broken'] })
    expect(allocation?.nodeSelector?.nodeSelectorTerms[0]?.matchFields?.[0]?.values).toEqual(['a'])
  })
  it('are allocated in All mode only if every pool is complete', () => {
    const all = (constraints: DeviceClaim['constraints'] = []) =>
      claim({ requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', allocationMode: 'All' } }], constraints })
    expect(chosen(all(), world(two))).toEqual(['r=g0', 'r=g1'])
    expect(chosen(all(), world(two, ['gpu.test/a/g0']))).toBeUndefined()
    const half = [slice('a', [gpu('g0', 'x')], { pool: { name: 'a', generation: 1, resourceSliceCount: 2 } })]
    expect(() => chosen(all(), world(half))).toThrow('asks for all devices, but resource pool gpu.test/a is currently being updated')
    expect(() => chosen(all(), world(half))).toThrow(UnusablePoolError)
    // A pool with shared counters affects every node, because its missing slices could be for any of them.
    const shared = slice('b', [], {
      ...half[0]?.spec,
      nodeName: 'b',
      sharedCounters: [{ name: 'm', counters: { memory: { value: '1' } } }],
    })
    expect(() => chosen(all(), world([...two, shared]))).toThrow('asks for all devices')
    expect(() => chosen(all([{ matchAttribute: 'gpu.test/model' }]), world(two))).toThrow('a claim constraint would not be satisfied')
  })
  it('are matched against selectors lazily', () => {
    const mixed = [slice('a', [gpu('g0', 'big'), { name: 'g1' }])]
    const big = "device.attributes['gpu.test'].model == 'big'"
    expect(chosen(wants(1, big), world(mixed))).toEqual(['r=g0'])
    expect(() => chosen(wants(2, big), world(mixed))).toThrow('no such key')
    // The error is reported even if there are too few devices anyway.
    expect(() => chosen(wants(3, big), world(mixed))).toThrow('no such key')
  })
  it('do not come from an invalid pool, which does not block a valid one', () => {
    const uses = (value: string) => gpu('g0', 'x', { consumesCounters: [{ counterSet: 'card', counters: { memory: { value } } }] })
    const sharedCounters = [{ name: 'card', counters: { memory: { value: '1' } } }]
    const valid = slice('a', [gpu('g1', 'x')], { pool: { name: 'z', generation: 1, resourceSliceCount: 1 } })
    for (const invalid of [
      slice('a', [gpu('g0', 'x'), gpu('g0', 'y')]),
      slice('a', [uses('1')]),
      slice('a', [uses('-1')], { sharedCounters }),
    ]) {
      expect(() => chosen(wants(1), world([invalid]))).toThrow(UnusablePoolError)
      expect(chosen(wants(1), world([invalid, valid]))).toEqual(['r=g1'])
    }
  })
  it('get configuration that names its requests only if it leaves one out', () => {
    const opaque = { driver: 'gpu.test', parameters: {} }
    const requests = ['r', 's'].map((name) => ({ name, exactly: { deviceClassName: 'gpu' } }))
    const config = [
      { requests: ['r'], opaque },
      { requests: ['r', 's'], opaque },
    ]
    const [allocation] = allocate([claim({ requests, config })], node('a'), world(two)) ?? []
    expect(allocation?.devices?.config?.map((each) => each.requests)).toEqual([['r'], undefined])
  })
  it('that skip node operations need a node that declares the feature', () => {
    const skipping = world([slice('a', [gpu('g0', 'x')], { skipNodeOperations: ['*'] })])
    expect(chosen(wants(1), skipping)).toBeUndefined()
    const able = { ...node('a'), status: { declaredFeatures: ['DRAOptionalNodeOperations'] } }
    expect(allocate([wants(1)], able, skipping)?.[0]?.devices?.results).toMatchObject([{ device: 'g0', skipNodeOperations: ['*'] }])
  })
})

describe('constraints', () => {
  const match = { matchAttribute: 'gpu.test/root' }
  const distinct = { distinctAttribute: 'gpu.test/root' }
  it.each<[string, DeviceConstraint, DeviceAttribute[], boolean]>([
    ['lists with a common value match', match, [{ ints: [1, 2] }, { ints: [2, 3] }, { int: 2 }], true],
    ['lists that overlap only in pairs do not match', match, [{ ints: [1, 2] }, { ints: [2, 3] }, { ints: [3, 1] }], false],
    ['values of different types do not match', match, [{ ints: [1] }, { strings: ['1'] }], false],
    ['versions match without their build metadata', match, [{ version: '1.0.0+a' }, { versions: ['1.0.0+b'] }], true],
    ['disjoint lists are distinct', distinct, [{ strings: ['a', 'b'] }, { string: 'c' }, { strings: ['d'] }], true],
    ['any overlap is not distinct', distinct, [{ strings: ['a', 'b'] }, { string: 'c' }, { strings: ['b'] }], false],
  ])('%s', (_, constraint, values, isAllocated) => {
    const devices = values.map((root, i) => ({ name: `g${i}`, attributes: { root } }))
    const all = claim({ ...wants(values.length).spec.devices, constraints: [constraint] })
    expect(chosen(all, world([slice('a', devices)])) !== undefined).toBe(isAllocated)
  })
})

describe('shared devices', () => {
  const asks = (more: Partial<ExactDeviceRequest>) => claim({ requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', ...more } }] })
  const shared = [slice('a', [{ name: 'g0', allowMultipleAllocations: true, capacity: { memory: { value: '8' } } }])]
  const resultOf = (of: ResourceClaim, taken: Record<string, string>) =>
    allocate([of], node('a'), world(shared, [], { 'gpu.test/a/g0': [taken] }))?.[0]?.devices?.results?.[0]

  it("accept capacity names with or without the driver's domain", () => {
    const qualified = asks({ capacity: { requests: { 'gpu.test/memory': '2' } } })
    expect(resultOf(qualified, { memory: '6' })?.consumedCapacity).toEqual({ memory: '2' })
    expect(resultOf(qualified, { 'gpu.test/memory': '7' })).toBeUndefined()
    expect(resultOf(asks({ capacity: { requests: { 'other.test/memory': '2' } } }), {})).toBeUndefined()
    expect(() => resultOf(asks({ capacity: { requests: { 'gpu.test/memory': '2', memory: '1' } } }), {})).toThrow('requested both as')
    expect(() => resultOf(asks({ capacity: { requests: { memory: '-1' } } }), {})).toThrow('negative')
  })
  it('only filter by capacity for admin access', () => {
    const admin = (memory: string) => asks({ adminAccess: true, capacity: { requests: { memory } } })
    expect(resultOf(admin('8'), { memory: '8' })).toEqual({ request: 'r', driver: 'gpu.test', pool: 'a', device: 'g0', adminAccess: true })
    expect(resultOf(admin('9'), {})).toBeUndefined()
  })
  it('stay available after admin access in the same pod, with their counters', () => {
    const counters = { memory: { value: '1' } }
    const device = gpu('g0', 'x', { consumesCounters: [{ counterSet: 'card', counters }] })
    const slices = [slice('a', [device], { sharedCounters: [{ name: 'card', counters }] })]
    const admin = asks({ adminAccess: true })
    expect(allocate([admin, wants(1), admin], node('a'), world(slices))).toHaveLength(3)
    expect(allocate([wants(1), wants(1)], node('a'), world(slices))).toBeUndefined()
  })
  it('are not allocated exclusively while a share remains', () => {
    expect(chosen(wants(1), world([slice('a', [gpu('g0', 'x')])], [], { 'gpu.test/a/g0': [{}] }))).toBeUndefined()
  })
})
