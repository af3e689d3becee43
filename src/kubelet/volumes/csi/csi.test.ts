import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Node, PersistentVolume, Pod } from '../../../api/types/core-v1.js'
import type { CSIDriver, CSINode } from '../../../api/types/storage-v1.js'
import { GrpcClient } from '../../../base/node/grpc/client.js'
import { silentLogger } from '../../../base/logger.js'
import { seededRandom } from '../../../base/random.js'
import { realClock } from '../../../base/real-clock.js'
import { resources } from '../../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../../client/testdata/api-server.js'
import { PluginWatcher } from '../../machine/plugin-watcher.js'
import { FakeCsiDriver } from '../testdata/csi-driver.js'
import { TokenManager } from '../tokens/token-manager.js'
import type { VolumeRequest } from '../volume-type.js'
import { csiVolume, csiVolumesOnDisk } from './csi.js'
import { CsiNode } from './csi-node.js'
import type { CsiDriver } from './driver.js'
import { CsiDrivers } from './registration.js'

describe('CSI drivers', () => {
  let api: TestApiServer
  let root = ''
  let driver: FakeCsiDriver
  let drivers: CsiDrivers
  let plugins: PluginWatcher
  const clock = realClock()
  beforeEach(async () => {
    api = await testApiServer()
    root = await mkdtemp(join(tmpdir(), 'csi-'))
    await api.client.resource<Node>(resources.nodes).create({ metadata: { name: 'n1' } })
    const directory = join(root, 'plugins_registry')
    const connect = (socketPath: string) => new GrpcClient({ socketPath, clock })
    const { client } = api
    drivers = new CsiDrivers({ client, clock, random: seededRandom(1), logger: silentLogger, csiNode: new CsiNode(client, 'n1'), connect })
    plugins = new PluginWatcher({
      clock,
      logger: silentLogger,
      directory,
      resolve: (path: string) => path,
      connect,
      handlers: { CSIPlugin: drivers },
    })
    await plugins.start()
    driver = new FakeCsiDriver('disk.test', join(directory, 'disk.test-reg.sock'))
  })
  afterEach(async () => {
    plugins.stop()
    drivers.stop()
    await driver.close()
    await api.stop()
    await rm(root, { recursive: true, force: true })
  })
  const register = async () => {
    await driver.listen()
    await vi.waitFor(() => expect(driver.registered).toBe(true), { interval: 5 })
  }
  const type = () =>
    csiVolume({
      client: api.client,
      rootDir: root,
      nodeName: 'n1',
      drivers,
      tokens: new TokenManager({ client: api.client, clock, random: seededRandom(1) }),
    })
  const noAttach = (spec: object = {}) =>
    api.client
      .resource<CSIDriver>(resources.csiDrivers)
      .create({ metadata: { name: 'disk.test' }, spec: { attachRequired: false, ...spec } })
  const request = (uid = 'u1'): VolumeRequest => {
    const persistent: PersistentVolume = {
      metadata: { name: 'pv-1' },
      spec: {
        accessModes: ['ReadWriteOnce'],
        csi: { driver: 'disk.test', volumeHandle: 'handle-1', fsType: 'ext4', volumeAttributes: { size: 'big' } },
      },
    }
    const pod: Pod = { metadata: { name: 'p', namespace: 'default', uid }, spec: { containers: [] } }
    return {
      pod,
      fsGroup: undefined,
      directory: join(root, 'pods', uid, 'volumes', 'kubernetes.io~csi', 'pv-1'),
      spec: { name: 'data', volume: { name: 'data' }, persistent, block: false, readOnly: false },
    }
  }

  it('are added to the CSINode with their ID and topology, and removed when their socket disappears', async () => {
    await register()
    const nodes = api.client.resource<CSINode>(resources.csiNodes)
    expect((await nodes.get('', 'n1')).spec.drivers).toEqual([
      { name: 'disk.test', nodeID: 'node-id-7', topologyKeys: ['topology.test/zone'] },
    ])
    const node = await api.client.resource<Node>(resources.nodes).get('', 'n1')
    expect(node.metadata.labels).toMatchObject({ 'topology.test/zone': 'z1' })
    expect(node.metadata.annotations).toMatchObject({ 'csi.volume.kubernetes.io/nodeid': '{"disk.test":"node-id-7"}' })
    await driver.close()
    await plugins.scan()
    await vi.waitFor(async () => expect((await nodes.get('', 'n1')).spec.drivers ?? []).toEqual([]), { interval: 5 })
    expect(drivers.driver('disk.test')).toBeUndefined()
  })

  it('stage a volume once on the node, publish it to each pod, and unstage it after the last', async () => {
    await register()
    await noAttach({ podInfoOnMount: true })
    driver.calls.length = 0
    const [first, second] = [request('u1'), request('u2')]
    const ready = await type().setUp(first)
    expect(ready.path).toBe(join(first.directory, 'mount'))
    await type().setUp(second)
    expect(driver.methods().filter((method) => method !== 'NodeGetCapabilities')).toEqual([
      'NodeStageVolume',
      'NodePublishVolume',
      'NodeStageVolume',
      'NodePublishVolume',
    ])
    const published = driver.calls.find(({ method }) => method === 'NodePublishVolume')?.fields
    expect(published?.get(1)).toEqual(['handle-1'])
    expect(published?.get(3)?.[0]).toMatch(/plugins\/kubernetes\.io\/csi\/disk\.test\/[0-9a-f]{64}\/globalmount$/)
    expect(published?.get(8)?.join()).toContain('csi.storage.k8s.io/pod.uid')
    expect([...(await csiVolumesOnDisk(root))]).toEqual([
      ['u1', ['kubernetes.io/csi/disk.test^handle-1']],
      ['u2', ['kubernetes.io/csi/disk.test^handle-1']],
    ])
    driver.calls.length = 0
    await type().tearDown(first.directory)
    await rm(join(root, 'pods/u1'), { recursive: true })
    expect(driver.methods()).toEqual(['NodeUnpublishVolume'])
    await type().tearDown(second.directory)
    expect(driver.methods()).toEqual(['NodeUnpublishVolume', 'NodeUnpublishVolume', 'NodeUnstageVolume'])
    // A second teardown does nothing.
    await type().tearDown(second.directory)
    expect(driver.methods()).toHaveLength(3)
  })

  it('are asked again to unstage a volume after a failure', async () => {
    await register()
    await noAttach()
    await type().setUp(request())
    driver.failure = { method: 'NodeUnstageVolume', code: 13, message: 'busy' }
    await expect(type().tearDown(request().directory)).rejects.toThrow('busy')
    expect((await csiVolumesOnDisk(root)).size).toBe(1)
    driver.calls.length = 0
    await type().tearDown(request().directory)
    expect(driver.methods()).toContain('NodeUnstageVolume')
  })

  it.each([
    ['unstage a volume whose staging timed out', 4, ['NodeUnpublishVolume', 'NodeUnstageVolume']],
    ['have nothing to undo for a volume that they do not know', 5, []],
  ])('%s', async (_, code, methods) => {
    await register()
    await noAttach()
    driver.failure = { method: 'NodeStageVolume', code, message: 'failed' }
    await expect(type().setUp(request())).rejects.toThrow('failed')
    driver.calls.length = 0
    await type().tearDown(request().directory)
    expect(driver.methods()).toEqual(methods)
  })

  it('keep a volume staged for a pod that starts while another stops', async () => {
    await register()
    await noAttach()
    const plugin = type()
    await plugin.setUp(request('u1'))
    let stopping: Promise<void> | undefined
    const registered = drivers.driver('disk.test') as CsiDriver
    const stage = registered.stage.bind(registered)
    registered.stage = async (staging) => {
      await stage(staging)
      stopping = plugin.tearDown(request('u1').directory)
    }
    driver.calls.length = 0
    await plugin.setUp(request('u2'))
    await stopping
    expect(driver.methods()).toEqual(['NodeStageVolume', 'NodePublishVolume', 'NodeUnpublishVolume'])
  })

  it('expand a published volume', async () => {
    await register()
    await noAttach()
    const { path } = await type().setUp(request())
    await type().expand?.(request(), 2 ** 31)
    const asked = driver.calls.find(({ method }) => method === 'NodeExpandVolume')?.fields
    expect([asked?.get(1), asked?.get(2)]).toEqual([['handle-1'], [path]])
  })

  it("that are missing or fail produce upstream's messages", async () => {
    await expect(type().setUp(request())).rejects.toThrow(
      'kubernetes.io/csi: mounter.SetUpAt failed to get CSI client: driver name disk.test not found in the list of registered CSI drivers',
    )
    await register()
    await expect(type().setUp(request())).rejects.toThrow('is not attached according to node status')
    await noAttach()
    driver.failure = { method: 'NodeStageVolume', code: 13, message: 'no disk' }
    await expect(type().setUp(request())).rejects.toMatchObject({
      reason: 'FailedMount',
      message: 'MountVolume.MountDevice failed for volume "pv-1" : rpc error: code = Internal desc = no disk',
    })
    driver.failure = { method: 'NodePublishVolume', code: 9, message: 'busy' }
    await expect(type().setUp(request())).rejects.toThrow('rpc error: code = FailedPrecondition desc = busy')
  })

  it('wait for the attachment and receive its metadata', async () => {
    await register()
    const { createHash } = await import('node:crypto')
    const name = `csi-${createHash('sha256').update('handle-1disk.testn1').digest('hex')}`
    const attachments = api.client.resource<never>(resources.volumeAttachments)
    await attachments.create({
      metadata: { name },
      spec: { attacher: 'disk.test', nodeName: 'n1', source: { persistentVolumeName: 'pv-1' } },
    } as never)
    await expect(type().setUp(request())).rejects.toMatchObject({ reason: 'VolumeNotAttached' })
    await attachments.patch(
      '',
      name,
      { type: 'merge', body: { status: { attached: true, attachmentMetadata: { device: 'sdx' } } } },
      { subresource: 'status' },
    )
    await type().setUp(request())
    expect(
      driver.calls
        .find(({ method }) => method === 'NodePublishVolume')
        ?.fields.get(2)
        ?.join(),
    ).toContain('sdx')
  })
})
