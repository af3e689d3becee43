import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import protobuf from 'protobufjs'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { realRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { FakeDevicePlugin } from '../devices/testdata/device-plugin.js'
import { type DevicePlugins, openDevicePlugins } from './device-plugins.js'

const resource = 'example.com/fake'
let dir: string
let plugins: DevicePlugins
let plugin: FakeDevicePlugin
const onNode: Pod[] = []
const open = async () => {
  const deps = { clock: realClock(), random: realRandom(), logger: silentLogger, resolvePath: (path: string) => path }
  plugins = openDevicePlugins(dir, deps, () => undefined)
  await plugins.start({
    active: () => onNode,
    find: (_, name) => onNode.find(({ metadata }) => metadata.name === name),
    claimedBy: () => [{ claim: 'gpus', devices: [{ driver: 'd', pool: 'p', device: 'x', cdi: ['d/gpu=x'] }] }],
  })
}
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'devices-'))
  await open()
  plugin = new FakeDevicePlugin(join(dir, 'device-plugins'), resource, { a: true, b: true, c: false })
  await plugin.start()
  await shows('3', '2')
})
afterEach(async () => {
  await plugin.stop()
  await plugins.stop()
  rmSync(dir, { recursive: true })
})

const shows = (capacity: string, allocatable: string) =>
  vi.waitFor(
    () => expect(plugins.manager.extended()).toEqual({ capacity: { [resource]: capacity }, allocatable: { [resource]: allocatable } }),
    30_000,
  )
const limits = (count: string) => ({ limits: { [resource]: count }, requests: { [resource]: count } })
const pod = (uid: string, count: string, init?: string): Pod => ({
  metadata: { name: uid, uid },
  spec: {
    containers: [{ name: 'main', image: 'i', resources: limits(count) }],
    ...(init ? { initContainers: [{ name: 'init', image: 'i', resources: limits(init) }] } : {}),
  },
})
const grant = async (of: Pod, container = of.spec?.containers[0]) => {
  const [first] = await plugins.manager.grantsOf(of, container as never)
  return first?.envs.FAKE_DEVICES
}

it('allocates devices exclusively to a pod, and keeps them across container restarts', async () => {
  const [one, two, three] = [pod('one', '1'), pod('two', '1'), pod('three', '1')]
  expect(plugins.manager.admit(one)).toBeUndefined()
  expect(plugins.manager.admit(two)).toBeUndefined()
  expect(await Promise.all([grant(one), grant(two)])).toEqual(['a', 'b'])
  expect(await grant(one)).toBe('a')
  expect(plugin.calls.filter((call) => call.startsWith('Allocate'))).toEqual(['Allocate a', 'Allocate b'])
  expect(plugin.calls.filter((call) => call.startsWith('PreStart'))).toEqual([
    'PreStartContainer a',
    'PreStartContainer b',
    'PreStartContainer a',
  ])
  expect(plugins.manager.admit(three)).toEqual({
    reason: 'UnexpectedAdmissionError',
    message: `Allocate failed due to requested number of devices unavailable for ${resource}. Requested: 1, Available: 0, which is unexpected`,
  })
  plugins.manager.release('one')
  expect(plugins.manager.admit(three)).toBeUndefined()
  expect(await grant(three)).toBe('a')
})

it('allocates nothing for resources that a ResourceClaim provides (KEP-5004)', async () => {
  const requestMappings = [{ containerName: 'main', resourceName: resource, requestName: 'r' }]
  const one: Pod = { ...pod('one', '9'), status: { extendedResourceClaimStatus: { resourceClaimName: 'c', requestMappings } } }
  expect(plugins.manager.admit(one)).toBeUndefined()
  expect(await grant(one)).toBeUndefined()
})

it('reuses the devices of init containers for app containers', async () => {
  const both = pod('both', '2', '1')
  expect(plugins.manager.admit(both)).toBeUndefined()
  expect(await grant(both, both.spec?.initContainers?.[0])).toBe('a')
  expect(await grant(both)).toBe('a,b')
})

it('tracks device health, and keeps allocations across kubelet and plugin restarts', async () => {
  const one = pod('one', '1')
  plugins.manager.admit(one)
  await grant(one)
  plugin.setDevices({ a: false, b: true, c: true })
  await shows('3', '2')
  await plugins.stop()
  await open()
  await shows('3', '0')
  expect(plugins.manager.admit(one)).toBeUndefined()
  expect(plugins.manager.admit(pod('new', '1'))?.reason).toBe('UnexpectedAdmissionError')
  await plugin.stop()
  await plugin.start()
  await shows('3', '2')
  expect(await grant(one)).toBe('a')
  await plugin.stop()
  await shows('3', '0')
})

it('serves allocations through the pod resources API', async () => {
  const { root } = protobuf.parse(`syntax = "proto3";
    message Devices { string resource = 1; repeated string ids = 2; }
    message Container { string name = 1; repeated Devices devices = 2; repeated Claim claims = 5; }
    message Claim { string name = 2; string namespace = 3; repeated Resource resources = 4; }
    message Resource { repeated Cdi cdi = 1; string driver = 2; string pool = 3; string device = 4; }
    message Cdi { string name = 1; }
    message Pod { string name = 1; string namespace = 2; repeated Container containers = 3; }
    message Pods { repeated Pod pods = 1; }
    message Allocatable { repeated Devices devices = 1; }
    message Name { string name = 1; string namespace = 2; }`)
  const client = new GrpcClient({ clock: realClock(), socketPath: join(dir, 'pod-resources/kubelet.sock') })
  const ask = async (method: string, type: string, request: Uint8Array = new Uint8Array()) =>
    root
      .lookupType(type)
      .decode(await client.call(`/${method}`, request, 30_000))
      .toJSON()
  const one: Pod = { ...pod('one', '2'), metadata: { name: 'one', namespace: 'team', uid: 'one' } }
  onNode.push(one)
  plugins.manager.admit(one)
  await grant(one)
  const health = (b: string) => [
    { name: resource, resources: ['a', 'b'].map((id) => ({ resourceID: id, health: id === 'a' ? 'Healthy' : b })) },
  ]
  expect(plugins.manager.healthOf('one', 'main')).toEqual(health('Healthy'))
  plugin.setDevices({ a: true, b: false, c: false })
  await vi.waitFor(() => expect(plugins.manager.healthOf('one', 'main')).toEqual(health('Unhealthy')), 30_000)
  plugin.setDevices({ a: true, b: true, c: false })
  await shows('3', '2')
  const [a, b] = [
    { resource, ids: ['a'] },
    { resource, ids: ['b'] },
  ]
  const claims = [{ name: 'gpus', namespace: 'team', resources: [{ cdi: [{ name: 'd/gpu=x' }], driver: 'd', pool: 'p', device: 'x' }] }]
  const pods = [{ name: 'one', namespace: 'team', containers: [{ name: 'main', devices: [a, b], claims }] }]
  expect(await ask('v1.PodResourcesLister/List', 'Pods')).toEqual({ pods })
  expect(await ask('v1alpha1.PodResourcesLister/List', 'Pods')).toEqual({ pods })
  expect(await ask('v1.PodResourcesLister/GetAllocatableResources', 'Allocatable')).toEqual({ devices: [a, b] })
  const named = (name: string) => root.lookupType('Name').encode({ name, namespace: 'team' }).finish()
  expect(await ask('v1.PodResourcesLister/Get', 'Pods', named('one'))).toEqual({ pods })
  await expect(ask('v1.PodResourcesLister/Get', 'Pods', named('two'))).rejects.toThrow('pod two in namespace team not found')
  client.close()
})

it('accepts plugins that register through the plugin watcher', async () => {
  const other = new FakeDevicePlugin(join(dir, 'device-plugins'), 'example.com/other', { x: true })
  await other.serve()
  const endpoint = join(dir, 'device-plugins/other.sock')
  const announced = { name: 'example.com/other', endpoint, versions: ['v1beta1'] }
  await plugins.manager.take(announced)
  await vi.waitFor(() => expect(plugins.manager.extended().allocatable).toMatchObject({ 'example.com/other': '1' }), 30_000)
  await expect(plugins.manager.take({ ...announced, versions: ['v2'] })).rejects.toThrow('is not among plugin supported versions [v2]')
  await other.stop()
})

it('rejects unsupported versions and invalid resource names', async () => {
  await expect(plugin.register('v2')).rejects.toThrow('requested API version "v2" is not supported by kubelet')
  await expect(plugin.register('v1beta1', 'kubernetes.io/gpu')).rejects.toThrow('the ResourceName "kubernetes.io/gpu" is invalid')
})

it("keeps a plugin's files other than sockets when it starts", async () => {
  const file = join(dir, 'device-plugins/state.json')
  writeFileSync(file, '{}')

  await plugins.stop()
  await open()

  expect(existsSync(file)).toBe(true)
})
