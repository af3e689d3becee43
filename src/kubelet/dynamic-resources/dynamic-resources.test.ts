import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import type { ResourceClaim, ResourceSlice } from '../../api/types/resource-v1.js'
import { silentLogger } from '../../base/logger.js'
import { GrpcClient } from '../../base/node/grpc/client.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { PluginWatcher } from '../machine/plugin-watcher.js'
import { FakeDraDriver } from '../testdata/dra-driver.js'
import { DraDrivers } from './drivers.js'
import { DynamicResources } from './dynamic-resources.js'

const name = 'gpu.example.com'
const clock = realClock()
let api: TestApiServer
let dir: string
let driver: FakeDraDriver
let drivers: DraDrivers
let plugins: PluginWatcher
let saved: string | undefined

beforeEach(async () => {
  api = await testApiServer()
  dir = mkdtempSync(join(tmpdir(), 'dra-'))
  saved = undefined
  const connect = (socketPath: string) => new GrpcClient({ socketPath, clock })
  drivers = new DraDrivers({ client: api.client, clock, logger: silentLogger, nodeName: 'n1', connect, onHealth: () => undefined })
  plugins = new PluginWatcher({
    clock,
    logger: silentLogger,
    directory: dir,
    resolve: (path: string) => path,
    connect,
    handlers: { DRAPlugin: drivers },
  })
  driver = new FakeDraDriver(name, join(dir, 'gpu.sock'))
})
afterEach(async () => {
  plugins.stop()
  drivers.stop()
  await driver.stop()
  await api.stop()
  rmSync(dir, { recursive: true, force: true })
})

const registered = async () => {
  await driver.start()
  await plugins.start()
}
const open = () =>
  new DynamicResources({
    client: api.client,
    clock,
    logger: silentLogger,
    drivers,
    load: () => saved,
    save: (text) => void (saved = text),
    checksum: (text) => crc32(text),
  })
const pod = (uid: string, claim: string): Pod => ({
  metadata: { name: uid, namespace: 'default', uid },
  spec: {
    resourceClaims: [{ name: 'dev', resourceClaimName: claim }],
    containers: [{ name: 'main', resources: { claims: [{ name: 'dev', request: 'gpu' }] } }, { name: 'other' }],
  },
})
const devices = (of: DynamicResources, pod: Pod) => pod.spec?.containers.map((container) => of.devicesOf(pod, container))

async function claim(of: string, reservedFor: readonly string[]): Promise<void> {
  const claims = api.client.resource<ResourceClaim>(resources.resourceClaims)
  const requests = [{ name: 'gpu', exactly: { deviceClassName: 'gpu' } }]
  const made = await claims.create({ metadata: { name: of, namespace: 'default' }, spec: { devices: { requests } } })
  await claims.updateStatus({
    ...made,
    status: {
      allocation: { devices: { results: [{ request: 'gpu', driver: name, pool: 'pool', device: of }] } },
      reservedFor: reservedFor.map((uid) => ({ resource: 'pods', name: uid, uid })),
    },
  })
}

describe('claims of pods (KEP-4381)', () => {
  it('are prepared once, passed to the containers that request them, and unprepared after their last pod', async () => {
    await registered()
    await claim('shared', ['a', 'b'])
    const claims = open()
    const [a, b] = [pod('a', 'shared'), pod('b', 'shared')]
    await claims.prepare(a)
    await claims.prepare(b)
    expect(driver.calls).toEqual(['v1 NodePrepareResources shared'])
    expect(devices(claims, a)).toEqual([['example.com/gpu=shared'], []])
    await claims.unprepare('a')
    expect([claims.holds('a'), claims.holds('b')]).toEqual([false, true])
    expect(driver.calls).toHaveLength(1)
    await claims.unprepare('b')
    expect(driver.calls.at(-1)).toBe('v1 NodeUnprepareResources shared')
    expect(claims.holds('b')).toBe(false)
  })

  it('include the claim for extended resources, which the pod status maps to containers (KEP-5004)', async () => {
    await registered()
    await claim('made', ['a'])
    const claims = open()
    const requestMappings = [{ containerName: 'other', resourceName: 'example.com/gpu', requestName: 'gpu' }]
    const extended: Pod = {
      metadata: { name: 'a', namespace: 'default', uid: 'a' },
      spec: { containers: [{ name: 'main' }, { name: 'other' }] },
      status: { extendedResourceClaimStatus: { resourceClaimName: 'made', requestMappings } },
    }
    await claims.prepare(extended)
    expect(devices(claims, extended)).toEqual([[], ['example.com/gpu=made']])
    await claims.unprepare('a')
    expect(driver.calls).toEqual(['v1 NodePrepareResources made', 'v1 NodeUnprepareResources made'])
  })

  it('report the device health from the driver (KEP-4680)', async () => {
    await registered()
    await claim('mine', ['a'])
    const claims = open()
    const mine = pod('a', 'mine')
    await claims.prepare(mine)
    const [main, other] = mine.spec?.containers ?? []
    const shows = (health: object) =>
      expect(main && claims.healthOf(mine, main)).toEqual([
        { name: 'claim:dev/gpu', resources: [{ resourceID: 'example.com/gpu=mine', ...health }] },
      ])
    shows({ health: 'Unknown' })
    expect(other && claims.healthOf(mine, other)).toEqual([])
    const told = (health: number, message: string, shown: object) =>
      vi.waitFor(() => {
        driver.reportHealth('mine', health, message)
        shows(shown)
      }, 10_000)
    await told(1, '', { health: 'Healthy' })
    await told(2, 'too hot', { health: 'Unhealthy', message: 'too hot' })
  })

  it("survive a kubelet restart in upstream's checkpoint format", async () => {
    await registered()
    await claim('mine', ['a'])
    await open().prepare(pod('a', 'mine'))
    const { Data, Checksum } = JSON.parse(saved ?? '') as { Data: string; Checksum: number }
    expect(Checksum).toBe(crc32(Data))
    expect(JSON.parse(Data)).toMatchObject({
      kind: 'DRACheckpoint',
      apiVersion: 'checkpoint.dra.kubelet.k8s.io/v1',
      ClaimInfoStateList: [
        {
          ClaimName: 'mine',
          Namespace: 'default',
          PodUIDs: { a: {} },
          DriverState: {
            [name]: { Devices: [{ PoolName: 'pool', DeviceName: 'mine', RequestNames: ['gpu'], CDIDeviceIDs: ['example.com/gpu=mine'] }] },
          },
        },
      ],
    })
    const next = open()
    expect(next.holds('a')).toBe(true)
    expect(devices(next, pod('a', 'mine'))).toEqual([['example.com/gpu=mine'], []])
    await next.unprepare('a')
    expect(open().holds('a')).toBe(false)
    saved = JSON.stringify({ Data, Checksum: 1 })
    expect(open).toThrow('checkpoint is corrupted')
  })

  it('report why preparation failed, and leave no state if no driver was called', async () => {
    const claims = open()
    const refused = (of: Pod, why: string) =>
      expect(claims.prepare(of)).rejects.toThrow(`Failed to prepare dynamic resources: prepare dynamic resources: ${why}`)
    await refused(pod('a', 'absent'), 'fetch ResourceClaim absent: resourceclaims.resource.k8s.io "absent" not found')
    await claim('mine', ['a'])
    await refused(pod('b', 'mine'), 'pod b (b) is not allowed to use ResourceClaim mine')
    await refused(pod('a', 'mine'), `DRA driver ${name} is not registered`)
    expect(claims.holds('a')).toBe(false)
    await registered()
    driver.failure = 'no power'
    await refused(pod('a', 'mine'), 'NodePrepareResources failed for ResourceClaim mine: no power')
    // The driver may have partly prepared the claim, so unpreparing is retried until it succeeds.
    await expect(claims.unprepare('a')).rejects.toThrow('NodeUnprepareResources failed for ResourceClaim mine: no power')
    expect(claims.holds('a')).toBe(true)
    driver.failure = undefined
    await claims.unprepare('a')
    expect(claims.holds('a')).toBe(false)
  })
})

describe('drivers', () => {
  it('are called through a common service version, and rejected without one', async () => {
    await driver.start()
    const old = new FakeDraDriver('old.example.com', join(dir, 'old.sock'), ['v1beta1.DRAPlugin'])
    const odd = new FakeDraDriver('odd.example.com', join(dir, 'odd.sock'), ['v9.DRAPlugin'])
    await Promise.all([old.start(), odd.start()])
    await plugins.start()
    expect([driver.registration, old.registration]).toEqual(['', ''])
    expect(odd.registration).toContain('none of services supported by the plugin (["v9.DRAPlugin"]) are supported by the kubelet')
    await drivers.get('old.example.com').prepare([{ namespace: 'default', uid: 'u', name: 'c' }])
    expect(old.calls).toEqual(['v1beta1 NodePrepareResources c'])
    await Promise.all([old.stop(), odd.stop()])
  })

  it('lose their ResourceSlices 30 seconds after a crash, and can reconnect', async () => {
    const hasty = { ...clock, timer: (ms: number, act: () => void) => clock.timer(ms / 100, act) }
    const connect = (socketPath: string) => new GrpcClient({ socketPath, clock })
    const mine = new DraDrivers({
      client: api.client,
      clock: hasty,
      logger: silentLogger,
      nodeName: 'n1',
      connect,
      onHealth: () => undefined,
    })
    const slices = api.client.resource<ResourceSlice>(resources.resourceSlices)
    const names = async () => (await slices.list()).items.map(({ metadata }) => metadata.name)
    const spec = { driver: name, nodeName: 'n1', pool: { name: 'n1', generation: 1, resourceSliceCount: 1 }, devices: [{ name: 'd' }] }
    await driver.start()
    await mine.take({ name, endpoint: join(dir, 'gpu.sock'), versions: ['v1.DRAPlugin'] })
    await vi.waitFor(() => expect(mine.get(name).connected).toBe(true), 5_000)
    await slices.create({ metadata: { name: 'd' }, spec })
    await driver.stop()
    await vi.waitFor(async () => expect(await names()).toEqual([]), 5_000)
    expect(mine.get(name).connected).toBe(false)
    await driver.start()
    await vi.waitFor(() => expect(mine.get(name).connected).toBe(true), 5_000)
    mine.stop()
  })

  it('lose their ResourceSlices when the kubelet starts', async () => {
    const slices = api.client.resource<ResourceSlice>(resources.resourceSlices)
    const slice = (nodeName: string) => ({
      metadata: { name: nodeName },
      spec: { driver: name, nodeName, pool: { name: nodeName, generation: 1, resourceSliceCount: 1 }, devices: [{ name: 'd' }] },
    })
    await Promise.all([slices.create(slice('n1')), slices.create(slice('n2'))])
    drivers.start()
    await vi.waitFor(async () => expect((await slices.list()).items.map(({ metadata }) => metadata.name)).toEqual(['n2']), {
      interval: 5,
    })
  })
})
