import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { Event, Node, PersistentVolume, PersistentVolumeClaim, PersistentVolumeClaimSpec, Pod } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { selectedNodeAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import { persistentVolumeBinder } from '../persistent-volume-binder/persistent-volume-binder.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { hostPathProvisioner } from './host-path-provisioner.js'
import { hostPathManifests } from './manifests.js'
import { developmentVolumes, hostnameOf, provisionerName } from './objects.js'

const options = { path: '/var/lib/volumes', provisioners: [provisionerName], helper: { image: 'busybox', namespace: 'kube-system' } }
const standard = hostPathManifests({ image: 'i', helperImage: 'busybox', path: options.path }).at(-1) as StorageClass

describe('the host-path provisioner', () => {
  let run: TestControllers
  beforeEach(async () => {
    run = await runTestControllers({
      controllers: [hostPathProvisioner(options), persistentVolumeBinder()],
      prepare: async (client) => {
        for (const namespace of ['default', 'kube-system'])
          await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace } })
        await client.resource(resources.storageClasses).create(standard)
        await client.resource<Node>(resources.nodes).create({ metadata: { name: 'n1', labels: { 'kubernetes.io/hostname': 'host-1' } } })
      },
    })
  })
  afterEach(() => run.stop())

  const claims = () => run.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  const claim = (accessMode: 'ReadWriteOnce' | 'ReadWriteMany', node?: string): PersistentVolumeClaim => ({
    metadata: { name: 'data', namespace: 'default', ...(node ? { annotations: { [selectedNodeAnnotation]: node } } : {}) },
    spec: { accessModes: [accessMode], storageClassName: 'standard', resources: { requests: { storage: '1Gi' } } },
  })
  const helper = async (task: string) => {
    const pod = (await run.list<Pod>(resources.pods, 'kube-system')).find(({ metadata }) => metadata.name?.startsWith(`helper-pod-${task}`))
    if (!pod) throw new Error('no helper yet')
    return pod
  }
  const finish = (pod: Pod, phase: string) =>
    run.client
      .resource<Pod>(resources.pods)
      .patch('kube-system', pod.metadata.name ?? '', { type: 'merge', body: { status: { phase } } }, { subresource: 'status' })

  it('creates a directory and a PV on the selected node, and removes both with the PVC', async () => {
    const { metadata } = await claims().create(claim('ReadWriteOnce', 'n1'))
    const maker = await run.eventually(() => helper('create'))
    expect(maker.spec).toMatchObject({ nodeName: 'n1', restartPolicy: 'Never', volumes: [{ hostPath: { path: '/var/lib/volumes' } }] })
    expect(maker.spec?.containers?.[0]?.env).toEqual([{ name: 'VOL_DIR', value: `/data/pvc-${metadata.uid}_default_data` }])
    await finish(maker, 'Succeeded')
    const volume = await run.eventually(() => run.get<PersistentVolume>(resources.persistentVolumes, '', `pvc-${metadata.uid}`))
    expect(volume.spec).toMatchObject({
      hostPath: { path: `/var/lib/volumes/pvc-${metadata.uid}_default_data`, type: 'DirectoryOrCreate' },
      claimRef: { name: 'data', namespace: 'default', uid: metadata.uid },
      persistentVolumeReclaimPolicy: 'Delete',
      capacity: { storage: '1Gi' },
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['host-1'] }] }] },
      },
    })
    await run.eventually(async () => expect((await claims().get('default', 'data')).status?.phase).toBe('Bound'))
    await claims().delete('default', 'data')
    await claims()
      .patch('default', 'data', { type: 'merge', body: { metadata: { finalizers: null } } })
      .catch(() => undefined)
    const remover = await run.eventually(() => helper('delete'))
    await finish(remover, 'Succeeded')
    await run.eventually(async () => {
      // The PV protection controller is not running, so remove its finalizer here.
      await run.client
        .resource<PersistentVolume>(resources.persistentVolumes)
        .patch('', volume.metadata.name ?? '', { type: 'merge', body: { metadata: { finalizers: null } } })
        .catch(() => undefined)
      expect(await run.list(resources.persistentVolumes)).toEqual([])
    })
  })

  it('waits for the first pod of a claim, and tries again when the directory could not be made', async () => {
    await claims().create(claim('ReadWriteOnce'))
    await run.settled()
    expect(await run.list(resources.pods, 'kube-system')).toEqual([])
    await claims().patch('default', 'data', { type: 'merge', body: { metadata: { annotations: { [selectedNodeAnnotation]: 'n1' } } } })
    const first = await run.eventually(() => helper('create'))
    await finish(first, 'Failed')
    const second = await run.eventually(async () => {
      const found = await helper('create')
      expect(found.metadata.uid).not.toBe(first.metadata.uid)
      return found
    })
    expect(second.status?.phase).toBe('Pending')
    await run.eventually(async () => {
      const events = await run.list<Event>(resources.events, 'default')
      expect(events.map(({ reason }) => reason)).toContain('ProvisioningFailed')
    })
  })

  it('deletes the helper pod of a PVC that is deleted before its PV exists', async () => {
    await claims().create(claim('ReadWriteOnce', 'n1'))
    await run.eventually(() => helper('create'))
    await claims().patch('default', 'data', { type: 'merge', body: { metadata: { finalizers: null } } })
    await claims().delete('default', 'data')
    await run.eventually(async () => expect(await run.list(resources.pods, 'kube-system')).toEqual([]))
  })

  it('chooses a node for a class with Immediate binding', async () => {
    await run.client.resource<StorageClass>(resources.storageClasses).create({ metadata: { name: 'early' }, provisioner: provisionerName })
    await run.settled()
    const { metadata, spec } = claim('ReadWriteOnce')
    await claims().create({ metadata, spec: { ...spec, storageClassName: 'early' } })
    await finish(await run.eventually(() => helper('create')), 'Succeeded')
    await run.eventually(async () =>
      expect((await run.list<PersistentVolume>(resources.persistentVolumes)).map(hostnameOf)).toEqual(['host-1']),
    )
  })

  it('rejects the ReadWriteMany access mode', async () => {
    await claims().create(claim('ReadWriteMany', 'n1'))
    const event = await run.eventually(async () => {
      const [found] = (await run.list<Event>(resources.events, 'default')).filter(({ reason }) => reason === 'ProvisioningFailed')
      if (!found) throw new Error('no event yet')
      return found
    })
    expect(event.message).toMatch(/^failed to provision volume with StorageClass "standard": access mode ReadWriteMany is not supported/)
    expect(await run.list<KubeObject>(resources.pods, 'kube-system')).toEqual([])
  })
})

describe('without helper pods', () => {
  const classOf = (name: string, provisioner: string, volumeBindingMode: 'Immediate' | 'WaitForFirstConsumer'): StorageClass => ({
    metadata: { name },
    provisioner,
    volumeBindingMode,
  })
  let run: TestControllers
  beforeEach(async () => {
    run = await runTestControllers({
      controllers: [hostPathProvisioner(developmentVolumes), persistentVolumeBinder()],
      prepare: async (client) => {
        const classes = client.resource<StorageClass>(resources.storageClasses)
        await classes.create(classOf('minikube', 'k8s.io/minikube-hostpath', 'Immediate'))
        await classes.create(classOf('kind', 'rancher.io/local-path', 'WaitForFirstConsumer'))
        await client.resource<Node>(resources.nodes).create({ metadata: { name: 'n1' } })
      },
    })
  })
  afterEach(() => run.stop())

  const boundTo = async (annotations: Record<string, string>, storageClass: Pick<PersistentVolumeClaimSpec, 'storageClassName'> = {}) => {
    const claims = run.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
    const spec: PersistentVolumeClaimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...storageClass }
    await claims.create({ metadata: { name: 'data', namespace: 'default', annotations }, spec })
    const bound = await run.eventually(async () => {
      const claim = await claims.get('default', 'data')
      expect(claim.status?.phase).toBe('Bound')
      return claim
    })
    return run.get<PersistentVolume>(resources.persistentVolumes, '', bound.spec?.volumeName ?? '')
  }

  it('provisions a PVC of minikube’s class immediately on one node’s disk, also with the beta class annotation', async () => {
    const volume = await boundTo({ 'volume.beta.kubernetes.io/storage-class': 'minikube' })
    expect(volume.metadata.annotations).toMatchObject({ 'pv.kubernetes.io/provisioned-by': 'k8s.io/minikube-hostpath' })
    expect(hostnameOf(volume)).toBe('n1')
    expect(volume.spec?.hostPath?.path).toMatch(/^\/var\/lib\//)
    expect(await run.list(resources.pods)).toEqual([])
  })

  it('binds a PVC in a cluster without nodes, and later ties its PV to the node of its pod', async () => {
    const nodes = run.client.resource<Node>(resources.nodes)
    await nodes.delete('', 'n1')
    await run.settled()
    expect(hostnameOf(await boundTo({}, { storageClassName: 'minikube' }))).toBeUndefined()
    for (const name of ['n1', 'n2']) await nodes.create({ metadata: { name } })
    await run.client.resource(resources.serviceAccounts).create({ metadata: { name: 'app', namespace: 'default' } })
    await run.settled()
    await run.client.resource<Pod>(resources.pods).create({
      metadata: { name: 'app', namespace: 'default' },
      spec: {
        nodeName: 'n2',
        serviceAccountName: 'app',
        containers: [{ name: 'c', image: 'i' }],
        volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
      },
    })
    await run.eventually(async () =>
      expect((await run.list<PersistentVolume>(resources.persistentVolumes)).map(hostnameOf)).toEqual(['n2']),
    )
  })

  it('provisions a PVC of kind’s class on the selected node', async () => {
    const volume = await boundTo({ [selectedNodeAnnotation]: 'n1' }, { storageClassName: 'kind' })
    expect(JSON.stringify(volume.spec?.nodeAffinity)).toContain('"values":["n1"]')
  })
})
