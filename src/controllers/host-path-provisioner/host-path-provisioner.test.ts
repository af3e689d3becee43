import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import { standInAnnotation } from '../../api/stand-ins.js'
import type { Event, Node, PersistentVolume, PersistentVolumeClaim, PersistentVolumeClaimSpec, Pod } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { provisionedByAnnotation, selectedNodeAnnotation } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import { persistentVolumeBinder } from '../persistent-volume-binder/persistent-volume-binder.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { hostPathProvisioner } from './host-path-provisioner.js'
import { localPathConfigObjects } from './local-path-config.js'
import { hostPathManifests } from './manifests.js'
import { developmentVolumes, hostnameOf, provisionerName, sharedAnnotation } from './objects.js'

const options = {
  path: '/var/lib/volumes',
  provisioners: [provisionerName, 'rancher.io/local-path'],
  readsLocalPathConfig: true,
  helper: { image: 'busybox', namespace: 'kube-system' },
}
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
  const claim = (accessMode: 'ReadWriteOnce' | 'ReadWriteMany' | 'ReadOnlyMany', node?: string): PersistentVolumeClaim => ({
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

  const failure = () =>
    run.eventually(async () => {
      const [found] = (await run.list<Event>(resources.events, 'default')).filter(({ reason }) => reason === 'ProvisioningFailed')
      if (!found) throw new Error('no event yet')
      return found.message
    })
  /** Lets the helper pod succeed, and returns the new PV. */
  const provisioned = async (): Promise<PersistentVolume> => {
    await finish(await run.eventually(() => helper('create')), 'Succeeded')
    const { metadata } = await claims().get('default', 'data')
    return run.eventually(() => run.get<PersistentVolume>(resources.persistentVolumes, '', `pvc-${metadata.uid}`))
  }
  const addClass = async (storageClass: StorageClass): Promise<void> => {
    await run.client.resource<StorageClass>(resources.storageClasses).create(storageClass)
    await run.settled()
  }
  const createIn = (storageClassName: string, { metadata, spec }: PersistentVolumeClaim) =>
    claims().create({ metadata, spec: { ...spec, storageClassName } })

  it.each(['ReadWriteMany', 'ReadOnlyMany'] as const)('ties a %s volume to the node that has its data', async (mode) => {
    await claims().create(claim(mode, 'n1'))
    const volume = await provisioned()
    expect([volume.spec?.accessModes, hostnameOf(volume)]).toEqual([[mode], 'host-1'])
  })

  it('rejects ReadWriteMany if pods can run on a second real node', async () => {
    await run.client.resource<Node>(resources.nodes).create({ metadata: { name: 'n2' } })
    await run.settled()
    await claims().create(claim('ReadWriteMany', 'n1'))
    expect(await failure()).toContain('access mode ReadWriteMany is not supported, because each node has its own directory')
  })

  it('lets every simulated node use a ReadWriteMany volume', async () => {
    const body = { metadata: { annotations: { 'kwok.x-k8s.io/node': 'fake' } } }
    await run.client.resource<Node>(resources.nodes).patch('', 'n1', { type: 'merge', body })
    await run.settled()
    await claims().create(claim('ReadWriteMany', 'n1'))
    expect((await provisioned()).spec?.nodeAffinity).toBeUndefined()
  })

  describe('in a copy of a cluster', () => {
    const copied = (provisioner: string): StorageClass => ({
      metadata: { name: 'copied', annotations: { [standInAnnotation]: 'true' } },
      provisioner,
    })

    it('rejects ReadWriteMany, as the local-path provisioner does', async () => {
      await addClass(copied('rancher.io/local-path'))
      await createIn('copied', claim('ReadWriteMany'))
      expect(await failure()).toMatch(/^failed to provision volume with StorageClass "copied": access mode ReadWriteMany is not supported/)
      expect(await run.list(resources.pods, 'kube-system')).toEqual([])
    })

    it('leaves a ReadWriteMany PVC Pending if the source did', async () => {
      const { metadata, spec } = claim('ReadWriteMany', 'n1')
      await claims().create({ metadata: { ...metadata, annotations: { ...metadata.annotations, [standInAnnotation]: 'false' } }, spec })
      expect(await failure()).toContain('access mode ReadWriteMany is not supported')
    })

    it.each([
      ['rancher.io/local-path', 'ReadWriteOnce'],
      [provisionerName, 'ReadWriteMany'],
    ] as const)('provisions for %s with %s', async (provisioner, mode) => {
      await addClass(copied(provisioner))
      await createIn('copied', claim(mode))
      expect(hostnameOf(await provisioned())).toBe('host-1')
    })
  })

  describe('with the ConfigMap of the local-path provisioner', () => {
    const configure = async (text: string): Promise<void> => {
      const body = { data: { 'config.json': text } }
      await run.client.resource(resources.configMaps).patch('local-path-storage', 'local-path-config', { type: 'merge', body })
      await run.settled()
    }
    const share = () => configure('{"sharedFileSystemPath":"/mnt/shared/"}')
    const volumes = () => run.client.resource<PersistentVolume>(resources.persistentVolumes)
    const release = async (): Promise<void> => {
      await run.eventually(async () => expect((await claims().get('default', 'data')).status?.phase).toBe('Bound'))
      await claims().patch('default', 'data', { type: 'merge', body: { metadata: { finalizers: null } } })
      await claims().delete('default', 'data')
    }
    beforeEach(async () => {
      const [namespace, configMap] = localPathConfigObjects() as [KubeObject, KubeObject]
      await run.client.resource(resources.namespaces).create(namespace)
      await run.client.resource(resources.configMaps).create(configMap)
      await run.settled()
    })

    it('rejects ReadWriteMany until a path is shared, as in kind', async () => {
      await claims().create(claim('ReadWriteMany', 'n1'))
      expect(await failure()).toContain('access mode ReadWriteMany needs sharedFileSystemPath')
      await share()
      expect((await provisioned()).spec?.accessModes).toEqual(['ReadWriteMany'])
    })

    it("uses its own directory with kind's default setting", async () => {
      await claims().create(claim('ReadWriteOnce', 'n1'))
      const volume = await provisioned()
      expect([volume.spec?.hostPath?.path, hostnameOf(volume)]).toEqual([`${options.path}/${volume.metadata.name}_default_data`, 'host-1'])
    })

    it('gives a shared volume no node affinity, and removes only its own directory, also after the path has changed', async () => {
      await share()
      await claims().create(claim('ReadWriteOnce', 'n1'))
      const { metadata, spec } = await provisioned()
      expect([spec?.hostPath?.path, spec?.nodeAffinity]).toEqual([`/mnt/shared/${metadata.name}_default_data`, undefined])
      await configure('{"sharedFileSystemPath":"/etc"}')
      await release()
      const remover = await run.eventually(() => helper('delete'))
      expect(remover.spec).toMatchObject({ nodeName: 'n1', volumes: [{ hostPath: { path: '/mnt/shared' } }] })
      expect(remover.spec?.containers?.[0]?.env).toEqual([{ name: 'VOL_DIR', value: `/data/${metadata.name}_default_data` }])
    })

    it('does not remove a shared directory that an administrator chose', async () => {
      const annotations = { [provisionedByAnnotation]: provisionerName, [sharedAnnotation]: 'true' }
      const claimRef = { namespace: 'default', name: 'deleted', uid: 'earlier' }
      const hostPath = { path: '/mnt/shared/photos', type: 'DirectoryOrCreate' } as const
      await volumes().create({
        metadata: { name: 'photos', annotations },
        spec: { accessModes: ['ReadWriteMany'], capacity: { storage: '1Gi' }, persistentVolumeReclaimPolicy: 'Delete', claimRef, hostPath },
      })
      await run.eventually(async () => expect((await volumes().get('', 'photos')).metadata.deletionTimestamp).toBeDefined())
      expect(await run.list(resources.pods, 'kube-system')).toEqual([])
    })

    it('keeps the node affinity for a class with a path of its own, which is not declared shared', async () => {
      await share()
      await addClass({ metadata: { name: 'own' }, provisioner: provisionerName, parameters: { path: '/mnt/own' } })
      await createIn('own', claim('ReadWriteMany'))
      const volume = await provisioned()
      expect([volume.spec?.hostPath?.path, hostnameOf(volume)]).toEqual([`/mnt/own/${volume.metadata.name}_default_data`, 'host-1'])
    })

    it('creates the directory again if the path changes meanwhile', async () => {
      await claims().create(claim('ReadWriteOnce', 'n1'))
      await run.eventually(() => helper('create'))
      await share()
      await run.eventually(async () => expect((await helper('create')).spec?.volumes?.[0]?.hostPath?.path).toBe('/mnt/shared'))
    })

    it('reports a mistake, and provisions once it is corrected', async () => {
      await configure('{"sharedFileSystemPath":')
      await claims().create(claim('ReadWriteMany', 'n1'))
      expect(await failure()).toContain('config.json of ConfigMap local-path-storage/local-path-config is not valid JSON')
      expect(await run.list(resources.pods, 'kube-system')).toEqual([])
      await share()
      expect((await provisioned()).spec?.hostPath?.path).toMatch(/^\/mnt\/shared\//)
    })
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

  const runPodOn = async (nodeName: string): Promise<void> => {
    await run.client.resource(resources.serviceAccounts).create({ metadata: { name: 'app', namespace: 'default' } })
    await run.settled()
    await run.client.resource<Pod>(resources.pods).create({
      metadata: { name: 'app', namespace: 'default' },
      spec: {
        nodeName,
        serviceAccountName: 'app',
        containers: [{ name: 'c', image: 'i' }],
        volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
      },
    })
  }

  it('does not tie a shared volume to the node of its pod', async () => {
    const [namespace, configMap] = localPathConfigObjects() as [KubeObject, KubeObject]
    await run.client.resource(resources.namespaces).create(namespace)
    await run.client.resource(resources.configMaps).create({ ...configMap, data: { 'config.json': '{"sharedFileSystemPath":"/mnt"}' } })
    await run.settled()
    await boundTo({}, { storageClassName: 'minikube' })
    await runPodOn('n1')
    await run.settled()
    expect((await run.list<PersistentVolume>(resources.persistentVolumes)).map(hostnameOf)).toEqual([undefined])
  })

  it('does not bind a ReadWriteMany PVC in a cluster without nodes, because its pods could then get separate data', async () => {
    await run.client.resource<Node>(resources.nodes).delete('', 'n1')
    await run.settled()
    await run.client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims).create({
      metadata: { name: 'data', namespace: 'default' },
      spec: { accessModes: ['ReadWriteMany'], storageClassName: 'minikube', resources: { requests: { storage: '1Gi' } } },
    })
    await run.eventually(async () => {
      const events = await run.list<Event>(resources.events, 'default')
      expect(events.map(({ message }) => message)).toContainEqual(expect.stringContaining('the cluster has no nodes'))
    })
    expect(await run.list(resources.persistentVolumes)).toEqual([])
  })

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
    await runPodOn('n2')
    await run.eventually(async () =>
      expect((await run.list<PersistentVolume>(resources.persistentVolumes)).map(hostnameOf)).toEqual(['n2']),
    )
  })

  it('provisions a PVC of kind’s class on the selected node', async () => {
    const volume = await boundTo({ [selectedNodeAnnotation]: 'n1' }, { storageClassName: 'kind' })
    expect(JSON.stringify(volume.spec?.nodeAffinity)).toContain('"values":["n1"]')
  })
})
