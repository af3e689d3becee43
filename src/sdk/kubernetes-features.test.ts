/** Features that span the API server, the controllers and the scheduler. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { KubeObject } from '../api/object.js'
import { resources } from '../client/resources.js'
import { createStubRequest } from '../pki/pod-certificates.js'
import { type Cluster, startCluster, VirtualClock } from './index.js'

let cluster: Cluster
beforeEach(async () => {
  cluster = await startCluster({ nodes: 2, clock: new VirtualClock() })
})
afterEach(() => cluster.stop())

const eventually = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 15_000 })
const nodeNames = async () => (await cluster.client.resource(resources.nodes).list()).items.map(({ metadata }) => metadata.name ?? '')
const pod = (name: string) => cluster.client.resource(resources.pods).get('default', name)
const createPod = (name: string, spec: object) =>
  cluster.client.resource(resources.pods).create({
    metadata: { name, namespace: 'default' },
    spec: { containers: [{ name: 'c', image: 'i' }], ...spec },
  })

describe('a StorageVersionMigration', () => {
  const migrations = () => cluster.client.resource(resources.storageVersionMigrations)
  const migrate = (group: string, resource: string) =>
    migrations().create({ metadata: { name: 'm' }, spec: { resource: { group, resource } } })
  const states = async () => (await migrations().get('', 'm')).status?.conditions?.map(({ type, status }) => `${type}=${status}`)
  const versions = (stored: string) =>
    ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === stored, schema: { openAPIV3Schema: { type: 'object' } } }))

  it('rewrites custom resources and removes the old stored version', async () => {
    const crds = cluster.client.resource(resources.customResourceDefinitions)
    const widgets = cluster.client.resource<KubeObject>({ group: 'example.com', version: 'v1', resource: 'widgets' })
    const spec = { group: 'example.com', scope: 'Cluster', names: { plural: 'widgets', kind: 'Widget' }, versions: versions('v1') }
    await cluster.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'widgets.example.com' },
      spec,
    })
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'w' } })
    const before = await widgets.get('', 'w')
    await crds.patch('', 'widgets.example.com', { type: 'merge', body: { spec: { versions: versions('v2') } } })
    await cluster.settle()
    expect((await crds.get('', 'widgets.example.com')).status?.storedVersions).toEqual(['v1', 'v2'])
    await migrate('example.com', 'widgets')
    await eventually(async () => expect(await states()).toEqual(['Running=False', 'Succeeded=True']))
    expect((await widgets.get('', 'w')).metadata.resourceVersion).not.toBe(before.metadata.resourceVersion)
    expect((await crds.get('', 'widgets.example.com')).status?.storedVersions).toEqual(['v2'])
  })

  it('fails for a resource that does not appear within a minute', async () => {
    await migrate('example.com', 'gadgets')
    await cluster.advance('30s')
    expect(await states()).toBeUndefined()
    await cluster.advance('45s')
    await eventually(async () => expect(await states()).toEqual(['Failed=True']))
  })
})

it('deletes a PodCertificateRequest after 15 minutes', async () => {
  const requests = cluster.client.resource(resources.podCertificateRequests)
  const identity = { podName: 'p', podUID: '1', serviceAccountName: 's', serviceAccountUID: '2', nodeName: 'n', nodeUID: '3' }
  const { request } = await createStubRequest('ED25519')
  await requests.create({
    metadata: { name: 'r', namespace: 'default' },
    spec: { ...identity, signerName: 'example.com/signer', stubPKCS10Request: request },
  })
  await cluster.advance('14m')
  expect((await requests.list()).items).toHaveLength(1)
  await cluster.advance('2m')
  await eventually(async () => expect((await requests.list()).items).toEqual([]))
})

it('keeps pods off a device while a DeviceTaintRule taints it', async () => {
  const [nodeName] = await nodeNames()
  const { client } = cluster
  await client.resource(resources.deviceClasses).create({ metadata: { name: 'gpu' }, spec: {} })
  await client.resource(resources.resourceSlices).create({
    metadata: { name: 's' },
    spec: { driver: 'd.example.com', nodeName, pool: { name: 'p', generation: 1, resourceSliceCount: 1 }, devices: [{ name: 'gpu' }] },
  })
  const rules = client.resource(resources.deviceTaintRules)
  await rules.create({ metadata: { name: 'r' }, spec: { deviceSelector: {}, taint: { key: 'broken', effect: 'NoSchedule' } } })
  await client.resource(resources.resourceClaims).create({
    metadata: { name: 'c', namespace: 'default' },
    spec: { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } },
  })
  await cluster.settle()
  await createPod('p', { resourceClaims: [{ name: 'c', resourceClaimName: 'c' }] })
  await cluster.advance('20s')
  expect((await pod('p')).status?.conditions).toMatchObject([{ reason: 'Unschedulable' }])
  await rules.delete('', 'r')
  await cluster.advance('20s')
  expect((await pod('p')).spec?.nodeName).toBe(nodeName)
})

describe('a PVC', () => {
  const usesClaim = { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] }
  const claims = () => cluster.client.resource(resources.persistentVolumeClaims)
  const driver = 'csi.example.com'
  const createVolume = (node: string, storage: string) =>
    cluster.client.resource(resources.persistentVolumes).create({
      metadata: { name: node },
      spec: {
        capacity: { storage },
        accessModes: ['ReadWriteOnce'],
        storageClassName: 'late',
        csi: { driver, volumeHandle: node },
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] }] },
        },
      },
    })
  beforeEach(async () => {
    const storageClass = { metadata: { name: 'late' }, provisioner: driver, volumeBindingMode: 'WaitForFirstConsumer' as const }
    await cluster.client.resource(resources.storageClasses).create(storageClass)
    await claims().create({
      metadata: { name: 'data', namespace: 'default' },
      spec: { storageClassName: 'late', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    })
  })

  it.each([0, 1])('schedules its pod on the node with the most free space (node %i), and reports when it is unused', async (roomy) => {
    const nodes = await nodeNames()
    for (const [index, node] of nodes.entries()) await createVolume(node, index === roomy ? '100Gi' : '1Gi')
    await cluster.settle()
    await createPod('p', usesClaim)
    await cluster.advance('20s')
    expect((await pod('p')).spec?.nodeName).toBe(nodes[roomy])
    const conditions = async () => (await claims().get('default', 'data')).status?.conditions
    expect(await conditions()).toMatchObject([{ type: 'Unused', status: 'False' }])
    await cluster.client.resource(resources.pods).delete('default', 'p', { gracePeriodSeconds: 0 })
    await eventually(async () => expect(await conditions()).toMatchObject([{ type: 'Unused', status: 'True' }]))
  })

  it('keeps its pod off nodes without a driver that sets preventPodSchedulingIfMissing', async () => {
    await cluster.client
      .resource(resources.csiDrivers)
      .create({ metadata: { name: driver }, spec: { preventPodSchedulingIfMissing: true } })
    await cluster.settle()
    await createPod('p', usesClaim)
    await cluster.advance('5s')
    expect((await pod('p')).status?.conditions?.[0]?.message).toContain(`2 ${driver} CSI driver is not installed on the node`)
  })
})
