import { afterEach, describe, expect, it, vi } from 'vitest'
import type { Pod } from '../../../api/types/core-v1.js'
import type { DeviceClass, ResourceClaim, ResourceSlice } from '../../../api/types/resource-v1.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { createNode, createPod, node, pod, testScheduler, type TestScheduler } from '../../testdata/scheduler.js'

let running: TestScheduler | undefined
afterEach(() => running?.stop())

it('gives a free device to the claim of a pod before it is bound, and keeps the next pod waiting', async () => {
  running = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    for (const name of ['a', 'b']) await createNode(client, node(name))
    await client.resource<DeviceClass>(resources.deviceClasses).create({ metadata: { name: 'gpu' }, spec: {} })
    const pool = { name: 'p', generation: 1, resourceSliceCount: 1 }
    const spec = { driver: 'gpu.test', nodeName: 'b', pool, devices: [{ name: 'g0' }] }
    await client.resource<ResourceSlice>(resources.resourceSlices).create({ metadata: { name: 's' }, spec })
    const requests = [{ name: 'r', exactly: { deviceClassName: 'gpu' } }]
    for (const name of ['one', 'two'])
      await client
        .resource<ResourceClaim>(resources.resourceClaims)
        .create({ metadata: { name, namespace: 'default' }, spec: { devices: { requests } } })
  })
  const { client } = running
  const read = (name: string) => client.resource<Pod>(resources.pods).get('default', name)
  await createPod(client, pod('first', { resourceClaims: [{ name: 'c', resourceClaimName: 'one' }] }))
  await vi.waitFor(async () => expect((await read('first')).spec?.nodeName).toBe('b'), { timeout: 10_000 })
  const { status } = await client.resource<ResourceClaim>(resources.resourceClaims).get('default', 'one')
  expect(status?.allocation?.devices?.results).toEqual([{ request: 'r', driver: 'gpu.test', pool: 'p', device: 'g0' }])
  expect(status?.reservedFor).toMatchObject([{ resource: 'pods', name: 'first' }])
  await createPod(client, pod('second', { resourceClaims: [{ name: 'c', resourceClaimName: 'two' }] }))
  await vi.waitFor(
    async () =>
      expect((await read('second')).status?.conditions?.[0]?.message).toContain('2 cannot allocate all claims. still not schedulable'),
    { timeout: 10_000 },
  )
})

it('skips a node with an incomplete pool, and waits for a node that can skip node operations', async () => {
  running = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    await client.resource<DeviceClass>(resources.deviceClasses).create({ metadata: { name: 'gpu' }, spec: {} })
    for (const [name, resourceSliceCount] of [
      ['a', 2],
      ['b', 1],
    ] as const) {
      await createNode(client, node(name))
      const devices = [{ name: 'g0', attributes: { roots: { strings: ['x', 'y'] } } }]
      await client.resource<ResourceSlice>(resources.resourceSlices).create({
        metadata: { name },
        spec: { driver: 'gpu.test', nodeName: name, pool: { name, generation: 1, resourceSliceCount }, devices, skipNodeOperations: ['*'] },
      })
    }
    const selectors = [{ cel: { expression: '"y" in device.attributes["gpu.test"].roots' } }]
    await client.resource<ResourceClaim>(resources.resourceClaims).create({
      metadata: { name: 'all', namespace: 'default' },
      spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', allocationMode: 'All', selectors } }] } },
    })
  })
  const { client, events } = running
  await createPod(client, pod('p', { resourceClaims: [{ name: 'c', resourceClaimName: 'all' }] }))
  await vi.waitFor(() => expect(events.join()).toMatch(/1 cannot allocate all claims, 1 .* is currently being updated/), {
    timeout: 10_000,
  })
  const body = { status: { declaredFeatures: ['DRAOptionalNodeOperations'] } }
  await client.resource(resources.nodes).patch('', 'b', { type: 'merge', body }, { subresource: 'status' })
  await vi.waitFor(() => expect(events).toContain('Scheduled p: Successfully assigned default/p to b'), { timeout: 10_000 })
})

describe('extended resources that are devices (KEP-5004)', () => {
  const gpu = 'example.com/gpu'
  const asking = (name: string, requests: Record<string, string>) =>
    pod(name, { containers: [{ name: 'main', image: 'i', resources: { requests, limits: requests } }] })
  const start = async (devices: number, allocatable: Record<string, string> = {}, before?: (client: Client) => Promise<void>) => {
    running = await testScheduler({}, async (client) => {
      await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
      await createNode(client, node('a', { allocatable }))
      await createNode(client, node('b'))
      await client.resource<DeviceClass>(resources.deviceClasses).create({ metadata: { name: 'gpu' }, spec: { extendedResourceName: gpu } })
      const pool = { name: 'p', generation: 1, resourceSliceCount: 1 }
      const spec = { driver: 'gpu.test', nodeName: 'b', pool, devices: Array.from({ length: devices }, (_, i) => ({ name: `g${i}` })) }
      await client.resource<ResourceSlice>(resources.resourceSlices).create({ metadata: { name: 's' }, spec })
      await before?.(client)
    })
    const { client } = running
    return {
      claims: async () => (await client.resource<ResourceClaim>(resources.resourceClaims).list({ namespace: 'default' })).items,
      run: (name: string, requests: Record<string, string>) => createPod(client, asking(name, requests)),
      scheduled: (name: string, on: string) =>
        vi.waitFor(
          async () => {
            const found = await client.resource<Pod>(resources.pods).get('default', name)
            expect(found.spec?.nodeName).toBe(on)
            return found
          },
          { timeout: 10_000 },
        ),
    }
  }

  it('creates a ResourceClaim and records the container mappings in the pod status', async () => {
    const { run, scheduled, claims } = await start(1)
    await run('p', { 'deviceclass.resource.kubernetes.io/gpu': '1' })
    const { metadata, status } = await scheduled('p', 'b')
    const [claim, ...others] = await claims()
    expect(others).toEqual([])
    expect(claim).toMatchObject({
      metadata: {
        generateName: 'p-extended-resources-',
        annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
        ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: metadata.uid, controller: true }],
      },
      status: { reservedFor: [{ resource: 'pods', name: 'p', uid: metadata.uid }] },
    })
    expect(status?.extendedResourceClaimStatus).toEqual({
      resourceClaimName: claim?.metadata.name,
      requestMappings: [
        { containerName: 'main', resourceName: 'deviceclass.resource.kubernetes.io/gpu', requestName: 'container-0-request-0' },
      ],
    })
  })

  it('creates no claim if the node has the resource in its allocatable', async () => {
    const { run, scheduled, claims } = await start(0, { [gpu]: '1' })
    await run('p', { [gpu]: '1' })
    await scheduled('p', 'a')
    expect(await claims()).toEqual([])
  })

  it('replaces a claim that a previous scheduler left behind', async () => {
    const { scheduled, claims } = await start(1, {}, async (client) => {
      await createPod(client, asking('p', { [gpu]: '1' }))
      const { metadata } = await client.resource<Pod>(resources.pods).get('default', 'p')
      await client.resource<ResourceClaim>(resources.resourceClaims).create({
        metadata: {
          name: 'left',
          namespace: 'default',
          finalizers: ['resource.kubernetes.io/delete-protection'],
          annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
          ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: metadata.uid ?? '', controller: true }],
        },
        spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } },
      })
    })
    const { status } = await scheduled('p', 'b')
    expect((await claims()).map(({ metadata: { name } }) => name)).toEqual([status?.extendedResourceClaimStatus?.resourceClaimName])
  })
})

it.each([
  { kind: 'with', capacity: { memory: { value: '8Gi', requestPolicy: { default: '1Gi' } } } },
  { kind: 'without', capacity: {} },
])('charges the counters of a shared device $kind capacity once for all its claims', async ({ capacity }) => {
  const wanted = { first: 'left', second: 'left', third: 'right' }
  running = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    await createNode(client, node('a'))
    await client.resource<DeviceClass>(resources.deviceClasses).create({ metadata: { name: 'gpu' }, spec: {} })
    const spec = { driver: 'gpu.test', nodeName: 'a', pool: { name: 'p', generation: 1, resourceSliceCount: 2 } }
    const counters = { memory: { value: '8Gi' } }
    const partition = { allowMultipleAllocations: true, capacity, consumesCounters: [{ counterSet: 'card', counters }] }
    const devices = ['left', 'right'].map((name) => ({ ...partition, name, attributes: { id: { string: name } } }))
    const slices = client.resource<ResourceSlice>(resources.resourceSlices)
    await slices.create({ metadata: { name: 'counters' }, spec: { ...spec, sharedCounters: [{ name: 'card', counters }] } })
    await slices.create({ metadata: { name: 'devices' }, spec: { ...spec, devices } })
    for (const [name, id] of Object.entries(wanted)) {
      const selectors = [{ cel: { expression: `device.attributes['gpu.test'].id == '${id}'` } }]
      const requests = [{ name: 'r', exactly: { deviceClassName: 'gpu', selectors } }]
      await client
        .resource<ResourceClaim>(resources.resourceClaims)
        .create({ metadata: { name, namespace: 'default' }, spec: { devices: { requests } } })
    }
  })
  const { client } = running
  const scheduled: string[] = []
  for (const name of Object.keys(wanted)) {
    await createPod(client, pod(name, { resourceClaims: [{ name: 'c', resourceClaimName: name }] }))
    const condition = async () => (await client.resource<Pod>(resources.pods).get('default', name)).status?.conditions?.[0]
    scheduled.push((await vi.waitUntil(condition, { timeout: 10_000 })).status)
  }
  expect(scheduled).toEqual(['True', 'True', 'False'])
})
