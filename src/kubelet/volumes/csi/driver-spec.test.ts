/** Tests how the fields of a CSIDriver object affect mounts, with a fake driver on a socket. */
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { Pod, PodSpec } from '../../../api/types/core-v1.js'
import type { CSIDriverSpec } from '../../../api/types/storage-v1.js'
import { silentLogger } from '../../../base/logger.js'
import { GrpcClient } from '../../../base/node/grpc/client.js'
import { seededRandom } from '../../../base/random.js'
import { realClock } from '../../../base/real-clock.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { resources } from '../../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../../client/testdata/api-server.js'
import { createSigningKey } from '../../../pki/certificates.js'
import { RuntimeError } from '../../runtime.js'
import { SimRuntime } from '../../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../../testdata/sim-kubelet.js'
import type { VolumeManager } from '../volume-manager.js'
import { openPodResources } from '../open.js'
import { FakeCsiDriver } from '../testdata/csi-driver.js'
import { CsiNode } from './csi-node.js'
import { CsiDrivers } from './registration.js'

const name = 'disk.test'
const waiting = { interval: 5, timeout: 10_000 }
const inline = { name: 'data', csi: { driver: name } }
const claimed = { name: 'data', persistentVolumeClaim: { claimName: 'data' } }
/** Field numbers of NodePublishVolumeRequest. */
const [secretsField, contextField] = [7, 8]

let clock: VirtualClock
let api: TestApiServer
let root: string
let driver: FakeCsiDriver
let drivers: CsiDrivers
let volumes: VolumeManager

beforeEach(async () => {
  clock = new VirtualClock()
  const { key, publicKey } = await createSigningKey()
  const serviceAccounts = { issuers: ['https://issuer.test'], keyPems: [publicKey], signingKeyPem: key }
  api = await testApiServer(clock, {
    authentication: { clientCertificates: true, bootstrapTokens: false, anonymous: true, serviceAccounts },
  })
  const deps = { client: api.client, clock, random: seededRandom(1), logger: silentLogger }
  root = await mkdtemp(join(tmpdir(), 'csi-'))
  await api.client.resource(resources.nodes).create({ metadata: { name: 'n1' } })
  await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  driver = new FakeCsiDriver(name, join(root, 'csi.sock'))
  await driver.listen()
  const connect = (socketPath: string) => new GrpcClient({ socketPath, clock: realClock() })
  drivers = new CsiDrivers({ ...deps, csiNode: new CsiNode(api.client, 'n1'), connect })
  volumes = openPodResources({
    ...deps,
    rootDir: root,
    clusterDomain: 'cluster.local',
    mounter: 'none',
    node: { allocatable: () => ({}), hostIps: () => [] },
    csi: { nodeName: 'n1', drivers, hasSeLinux: true },
  })
  await drivers.take({ name, endpoint: join(root, 'csi.sock'), versions: ['1.0.0'] })
})

afterEach(async () => {
  await volumes.stop()
  drivers.stop()
  await driver.close()
  await api.stop()
  await rm(root, { recursive: true, force: true })
})

async function install(spec: CSIDriverSpec): Promise<void> {
  await api.client
    .resource(resources.csiDrivers)
    .create({ metadata: { name }, spec: { attachRequired: false, volumeLifecycleModes: ['Persistent', 'Ephemeral'], ...spec } })
  await vi.waitUntil(() => drivers.spec(name), waiting)
}

async function bindClaim(): Promise<void> {
  const claims = api.client.resource(resources.persistentVolumeClaims)
  const size = { storage: '1Gi' }
  const { metadata } = await claims.create({
    metadata: { name: 'data', namespace: 'default' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: size }, volumeName: 'pv' },
  })
  await claims.patch('default', 'data', { type: 'merge', body: { status: { phase: 'Bound', capacity: size } } }, { subresource: 'status' })
  const claimRef = { name: 'data', namespace: 'default', uid: metadata.uid }
  await api.client.resource(resources.persistentVolumes).create({
    metadata: { name: 'pv' },
    spec: { accessModes: ['ReadWriteOnce'], capacity: size, claimRef, csi: { driver: name, volumeHandle: 'handle' } },
  })
}

function createPod(spec: Partial<PodSpec>, podName = 'web'): Promise<Pod> {
  const containers = [{ name: 'main', image: 'app', volumeMounts: [{ name: 'data', mountPath: '/data' }] }]
  return api.client
    .resource<Pod>(resources.pods)
    .create({ metadata: { name: podName, namespace: 'default' }, spec: { automountServiceAccountToken: false, containers, ...spec } })
}

const callsOf = (method: string) => driver.calls.filter((call) => call.method === method)
const reportedLimit = async () => (await api.client.resource(resources.csiNodes).get('', 'n1')).spec.drivers?.[0]?.allocatable?.count

it.each([
  [true, 2],
  [false, 1],
])('with requiresRepublish %s, a volume is staged once and published %d times in a minute', async (requiresRepublish, count) => {
  await install({ requiresRepublish })
  await bindClaim()
  await volumes.setUp(await createPod({ volumes: [claimed] }))
  await clock.advance(60_000)
  // This waits for the refresh.
  await volumes.stop()
  expect([callsOf('NodeStageVolume').length, callsOf('NodePublishVolume').length]).toEqual([1, count])
})

it.each([true, false])('with serviceAccountTokenInSecrets %s, the tokens are in only one field', async (inSecrets) => {
  await install({ tokenRequests: [{ audience: 'vault' }], serviceAccountTokenInSecrets: inSecrets })
  await volumes.setUp(await createPod({ volumes: [inline] }))
  const hasTokens = (field: number) => String(callsOf('NodePublishVolume')[0]?.fields.get(field)).includes('serviceAccount.tokens')
  expect([hasTokens(secretsField), hasTokens(contextField)]).toEqual([inSecrets, !inSecrets])
})

it('nodeAllocatableUpdatePeriodSeconds updates the limit in the CSINode at that interval', async () => {
  await install({ nodeAllocatableUpdatePeriodSeconds: 10 })
  for (const limit of [7, 5]) {
    driver.volumesMax = limit
    await clock.advance(10_000)
    await vi.waitFor(async () => expect(await reportedLimit()).toBe(limit), waiting)
  }
  expect(callsOf('NodeGetInfo')).toHaveLength(3)
})

it('an attachment that exceeds the limit updates the CSINode and fails the pod', async () => {
  await install({ attachRequired: true, nodeAllocatableUpdatePeriodSeconds: 3_600 })
  await bindClaim()
  const attachments = api.client.resource(resources.volumeAttachments)
  const attachment = `csi-${createHash('sha256').update(`handle${name}n1`).digest('hex')}`
  await attachments.create({
    metadata: { name: attachment },
    spec: { attacher: name, nodeName: 'n1', source: { persistentVolumeName: 'pv' } },
  })
  const status = { attached: false, attachError: { errorCode: 8, message: 'no free slot' } }
  await attachments.patch('', attachment, { type: 'merge', body: { status } }, { subresource: 'status' })
  driver.volumesMax = 3
  const error: unknown = await volumes.setUp(await createPod({ volumes: [claimed] })).catch((thrown: unknown) => thrown)
  expect(error).toBeInstanceOf(RuntimeError)
  expect(await reportedLimit()).toBe(3)

  class FullRuntime extends SimRuntime {
    override runPod(): Promise<void> {
      return Promise.reject(error)
    }
  }
  const node = await SimKubelet.start((options) => new FullRuntime(options))
  await node.run('web', { containers: [{ name: 'main', image: 'app' }] })
  const pod = await node.get('web')
  await node.stop()
  expect(pod.status).toMatchObject({ phase: 'Failed', reason: 'VolumeAttachmentLimitExceeded' })
})

it('an inline volume needs a CSIDriver object that allows it', async () => {
  await expect(volumes.setUp(await createPod({ volumes: [inline] }))).rejects.toThrow('(no CSIDriver object)')
})

const labeled = (level: string, seLinuxChangePolicy = 'MountOption'): Partial<PodSpec> => ({
  volumes: [claimed],
  securityContext: { seLinuxChangePolicy, seLinuxOptions: { level } },
})
const hasContext = (method: string): boolean =>
  [...(callsOf(method)[0]?.fields.values() ?? [])].join().includes('context="system_u:object_r:container_file_t:s0:c1,c2"')

it.each([
  [true, 'MountOption', true],
  [true, 'Recursive', false],
  [false, 'MountOption', false],
])('with seLinuxMount %s and the policy %s, the volume is mounted with a context: %s', async (seLinuxMount, policy, expected) => {
  await install({ seLinuxMount })
  await bindClaim()
  const pod = await createPod(labeled('s0:c1,c2', policy))
  await volumes.setUp(pod)
  expect([hasContext('NodeStageVolume'), hasContext('NodePublishVolume')]).toEqual([expected, expected])
})

it('shares a volume only among pods with the same SELinux label', async () => {
  await install({ seLinuxMount: true })
  await bindClaim()
  await volumes.setUp(await createPod(labeled('s0:c1,c2')))
  await volumes.setUp(await createPod(labeled('s0:c1,c2'), 'same'))
  await expect(volumes.setUp(await createPod(labeled('s0:c3,c4'), 'other'))).rejects.toThrow('conflicting SELinux labels of volume pv')
  await expect(volumes.setUp(await createPod(labeled('s0:c1,c2', 'Recursive'), 'relabeling'))).rejects.toThrow('conflicting')
  expect(callsOf('NodePublishVolume')).toHaveLength(2)
})

it('keeps a volume that an earlier release mounted without a context', async () => {
  await install({ seLinuxMount: true })
  await bindClaim()
  const pod = await createPod(labeled('s0:c1,c2'))
  const directory = join(root, 'pods', pod.metadata.uid ?? '', 'volumes/kubernetes.io~csi/pv')
  const data = {
    driverName: name,
    volumeHandle: 'handle',
    specVolID: 'pv',
    nodeName: 'n1',
    volumeLifecycleMode: 'Persistent',
    block: false,
  }
  await mkdir(directory, { recursive: true })
  await writeFile(join(directory, 'vol_data.json'), JSON.stringify(data))
  await volumes.setUp(pod)
  expect([callsOf('NodePublishVolume').length, hasContext('NodePublishVolume')]).toEqual([1, false])
})
