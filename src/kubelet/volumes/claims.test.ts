import { mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Container, PersistentVolume, PersistentVolumeClaim, Pod } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { GrpcError, grpcCode } from '../../base/node/grpc/status.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openPodResources } from './open.js'
import type { VolumeManager } from './volume-manager.js'
import type { VolumeType } from './volume-type.js'

describe('the volume of a PVC', () => {
  let api: TestApiServer
  let volumes: VolumeManager
  let clock: VirtualClock
  let root = ''
  let sizes: number[]
  let warnings: string[]
  let failure: Error | undefined
  const disk: VolumeType = {
    plugin: 'test/disk',
    handles: ({ persistent }) => persistent?.spec?.csi !== undefined,
    attachable: () => 'disk',
    async setUp({ directory }) {
      await mkdir(directory, { recursive: true })
      return { path: directory }
    },
    async tearDown() {
      if (failure) throw failure
    },
    async expand(_, bytes) {
      sizes.push(bytes / 2 ** 30)
      if (failure) throw failure
    },
  }
  beforeEach(async () => {
    api = await testApiServer()
    clock = new VirtualClock()
    root = await mkdtemp(join(tmpdir(), 'claims-'))
    sizes = []
    warnings = []
    failure = undefined
    volumes = openPodResources({
      client: api.client,
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      mounter: 'none',
      rootDir: root,
      clusterDomain: 'cluster.local',
      types: [disk],
      node: { allocatable: () => ({}), hostIps: () => [] },
      onWarning: (_, reason) => void warnings.push(reason),
    })
  })
  afterEach(async () => {
    await volumes.stop()
    await api.stop()
    await rm(root, { recursive: true })
  })

  const container: Container = { name: 'c', image: 'i', volumeMounts: [{ name: 'v', mountPath: '/v' }] }
  const pod = (readOnly = false): Pod => ({
    metadata: { name: 'p', namespace: 'default', uid: 'u' },
    spec: { containers: [container], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data', readOnly } }] },
  })
  const claims = () => api.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  const patch = (body: object, options = {}) => claims().patch('default', 'data', { type: 'merge', body }, options)

  /** Binds a PVC that has 1Gi and requests more to a PV that has 3Gi. */
  async function bind(
    status: object,
    { request = '3Gi', source = { csi: { driver: 'disk.test', volumeHandle: 'h' } } as object, isShared = false } = {},
  ) {
    const accessModes = [isShared ? ('ReadWriteMany' as const) : ('ReadWriteOnce' as const)]
    const spec = { accessModes, resources: { requests: { storage: request } }, volumeName: 'pv' }
    const { uid = '' } = (await claims().create({ metadata: { name: 'data', namespace: 'default' }, spec })).metadata
    const conditions = [{ type: 'FileSystemResizePending', status: 'True' }]
    await patch({ status: { phase: 'Bound', capacity: { storage: '1Gi' }, conditions, ...status } }, { subresource: 'status' })
    await api.client.resource<PersistentVolume>(resources.persistentVolumes).create({
      metadata: { name: 'pv' },
      spec: { accessModes, capacity: { storage: '3Gi' }, claimRef: { name: 'data', namespace: 'default', uid }, ...source },
    })
  }
  const inStep = (step: string, storage = '3Gi') => ({ allocatedResources: { storage }, allocatedResourceStatuses: { storage: step } })
  async function state() {
    const { capacity, allocatedResourceStatuses, conditions = [] } = (await claims().get('default', 'data')).status ?? {}
    return [capacity?.storage, allocatedResourceStatuses?.storage, conditions.map(({ type }) => type)]
  }

  it('stays in use after its pod is removed, until a retry unmounts it', async () => {
    await bind({})
    await volumes.setUp(pod())
    failure = new Error('the driver is down')
    await expect(volumes.remove('u')).rejects.toThrow('the driver is down')
    expect(volumes.volumesInUse()).toEqual(['disk'])
    failure = undefined
    await clock.advance(60_000)
    await vi.waitFor(async () => expect([volumes.volumesInUse(), await readdir(join(root, 'pods'))]).toEqual([[], []]), 5_000)
  })

  it('with ReadWriteOncePod is mounted for one pod at a time', async () => {
    await bind({}, { source: { csi: { driver: 'disk.test', volumeHandle: 'h' }, accessModes: ['ReadWriteOncePod'] } })
    const second = { ...pod(), metadata: { name: 'second', namespace: 'default', uid: 'u2' } }
    await volumes.setUp(pod())
    await expect(volumes.setUp(second)).rejects.toThrow('is already in use by another pod')
    await volumes.setUp(pod())
    await volumes.tearDown('u')
    await volumes.setUp(second)
  })

  it('is mounted only on a node that its node affinity allows', async () => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: 'host', operator: 'In', values: ['n1'] }] }]
    await bind({}, { source: { hostPath: { path: root }, nodeAffinity: { required: { nodeSelectorTerms } } } })
    for (const name of ['n1', 'n2']) await api.client.resource(resources.nodes).create({ metadata: { name, labels: { host: name } } })
    const on = (nodeName: string): Pod => ({
      metadata: { ...pod().metadata, uid: nodeName },
      spec: { containers: [], ...pod().spec, nodeName },
    })
    await expect(volumes.setUp(on('n2'))).rejects.toThrow('NodeAffinity check failed for volume "pv" : no matching NodeSelectorTerms')
    expect(await volumes.mounts(on('n1'), container)).toMatchObject([{ hostPath: root }])
  })

  it.skipIf(process.platform === 'win32').each([
    ['777', 'a provisioner', { 'pv.kubernetes.io/provisioned-by': 'kubernetes.io/host-path' }],
    ['755', 'an administrator', {}],
  ])('has mode %s if %s created its hostPath PV', async (mode, _, annotations) => {
    const path = join(root, 'pv_default_data')
    await bind({}, { source: { hostPath: { path, type: 'DirectoryOrCreate' } } })
    await api.client.resource(resources.persistentVolumes).patch('', 'pv', { type: 'merge', body: { metadata: { annotations } } })
    await volumes.setUp(pod())
    expect(((await stat(path)).mode & 0o777).toString(8)).toBe(mode)
  })

  it('is read-only if the pod asks for that, also on a hostPath PV', async () => {
    await bind({}, { source: { hostPath: { path: '/tmp' } } })
    expect(await volumes.mounts(pod(true), container)).toMatchObject([{ readOnly: true }])
  })

  it.each([
    ['the size that the resizer allocated', inStep('NodeResizePending', '2Gi'), 2],
    ["the PV's size if the resizer reports no progress", {}, 3],
  ])('is expanded once to %s before the pod starts', async (_, status, size) => {
    await bind(status)
    await volumes.setUp(pod())
    await volumes.setUp(pod())
    expect(sizes).toEqual([size])
    expect(await state()).toEqual([`${size}Gi`, undefined, []])
  })

  it.each([
    ['is shared', true, {}, [3]],
    ['is not shared', false, {}, []],
    ['needs no call on the nodes', true, { 'volume.kubernetes.io/node-expansion-not-required': 'true' }, []],
  ])('follows the expansion by another node as needed if it %s', async (_, isShared, annotations, expected) => {
    await bind(inStep('ControllerResizeInProgress'), { isShared })
    await volumes.setUp(pod())
    await patch({ metadata: { annotations } })
    await patch({ status: { capacity: { storage: '3Gi' }, allocatedResourceStatuses: null } }, { subresource: 'status' })
    await volumes.setUp(pod())
    await volumes.setUp(pod())
    expect(sizes).toEqual(expected)
  })

  it.each(['ControllerResizeInProgress', 'NodeResizeInfeasible'])('is not expanded in the state %s', async (step) => {
    await bind(inStep(step))
    await volumes.setUp(pod())
    expect(sizes).toEqual([])
  })

  it.each([
    ['invalidArgument', 'NodeResizeInfeasible', ['NodeResizeError']],
    ['internal', 'NodeResizeInProgress', ['NodeResizeError']],
    ['deadlineExceeded', 'NodeResizeInProgress', []],
  ] as const)('whose expansion fails with %s is mounted, and has the state %s', async (code, step, conditions) => {
    await bind(inStep('NodeResizePending'))
    failure = new GrpcError(grpcCode[code], 'failed')
    await volumes.setUp(pod())
    expect(await state()).toEqual(['1Gi', step, ['FileSystemResizePending', ...conditions]])
    expect(warnings).toEqual(['VolumeResizeFailed'])
  })

  it('returns to the resizer if its expansion keeps failing and the request has changed', async () => {
    await bind(inStep('NodeResizePending'), { request: '2Gi' })
    failure = new GrpcError(grpcCode.internal, 'failed')
    await volumes.setUp(pod())
    expect((await state())[1]).toBe('NodeResizeInProgress')
    await volumes.setUp(pod())
    expect((await state())[1]).toBe('NodeResizeInfeasible')
  })
})
