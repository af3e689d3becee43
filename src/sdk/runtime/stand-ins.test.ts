/** The stand-ins of a copy, together with the real API server, controllers and fleet. */
import { describe, expect, it, onTestFinished } from 'vitest'
import { isReady } from '../../api/conditions.js'
import type { UnknownObject } from '../../api/object.js'
import { hostnameLabel, serviceNameLabel, zoneLabel } from '../../api/well-known.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { withStandIns } from '../../copy/stand-ins/stand-ins.js'
import { masterUser } from './control-plane.js'
import { startRuntime } from './runtime.js'

const driver = 'ebs.csi.aws.com'
const storageV1 = 'storage.k8s.io/v1'
const claimSpec = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp2', resources: { requests: { storage: '1Gi' } } }
const gp2 = {
  apiVersion: storageV1,
  kind: 'StorageClass',
  metadata: { name: 'gp2' },
  provisioner: 'kubernetes.io/aws-ebs',
  volumeBindingMode: 'WaitForFirstConsumer',
}
const ebs = { apiVersion: storageV1, kind: 'CSIDriver', metadata: { name: driver }, spec: { attachRequired: true } }

async function start(objects: readonly UnknownObject[], clock = new VirtualClock()) {
  const nodes = ['a1', 'a2', 'b1'].map((name) => ({ name, labels: { [zoneLabel]: name.charAt(0) } }))
  const runtime = await startRuntime({ clock, permissive: true, contents: { objects, manifests: [], gaps: [] } })
  onTestFinished(() => runtime.stop())
  runtime.setNodes(nodes)
  await clock.advance(5_000)
  const client = runtime.clientAs(masterUser('admin'), 'test')
  const pods = client.resource(resources.pods)
  return {
    runtime,
    clock,
    client,
    pods,
    async run(name: string, node: string, claimName?: string) {
      const volumes = claimName ? [{ name: 'data', persistentVolumeClaim: { claimName } }] : []
      const spec = { nodeSelector: { [hostnameLabel]: node }, containers: [{ name: 'app', image: 'app' }], volumes }
      await pods.create({ metadata: { namespace: 'default', name, labels: { app: name } }, spec })
    },
    async readyAfter(seconds: number) {
      await clock.advance(seconds * 1000)
      return (await pods.list()).items.filter(isReady).map(({ metadata }) => metadata.name)
    },
  }
}

describe('copied storage', { timeout: 60_000 }, () => {
  async function startWithPod(objects = withStandIns([gp2, ebs])) {
    const cluster = await start(objects)
    await cluster.client
      .resource<UnknownObject>(resources.persistentVolumeClaims)
      .create({ metadata: { namespace: 'default', name: 'data' }, spec: claimSpec })
    await cluster.run('old', 'a1', 'data')
    await cluster.clock.advance(5_000)
    return cluster
  }

  it('provisions a zonal volume, moves it as soon as its pod is gone, and deletes it with its PVC', async () => {
    const { run, readyAfter, pods, client, clock } = await startWithPod()
    await run('new', 'a2', 'data')
    await run('other-zone', 'b1', 'data')
    expect(await readyAfter(2)).toEqual(['old'])
    await pods.delete('default', 'old')
    expect(await readyAfter(4)).toEqual(['new'])
    expect((await pods.get('default', 'other-zone')).spec?.nodeName).toBeUndefined()
    await pods.delete('default', 'new')
    await client.resource(resources.persistentVolumeClaims).delete('default', 'data')
    await clock.advance(20_000)
    expect((await client.resource(resources.persistentVolumes).list()).items).toEqual([])
  })

  it('keeps a volume on a dead node until six minutes after its pod is removed', async () => {
    const { run, readyAfter, pods, runtime } = await startWithPod()
    await runtime.setPower('a1', 'killed')
    await run('new', 'a2', 'data')
    expect(await readyAfter(800)).toEqual([])
    await pods.delete('default', 'old', { gracePeriodSeconds: 0 })
    expect(await readyAfter(355)).toEqual([])
    expect(await readyAfter(20)).toEqual(['new'])
  })

  it('waits for those six minutes even if the Node is deleted', async () => {
    const { run, readyAfter, client, runtime } = await startWithPod()
    await runtime.setPower('a1', 'killed')
    await client.resource(resources.nodes).delete('', 'a1')
    await run('new', 'a2', 'data')
    expect(await readyAfter(355)).toEqual([])
    expect(await readyAfter(120)).toEqual(['new'])
  })

  it('gives a released volume to only one of two waiting nodes, which can be new', async () => {
    const { run, readyAfter, pods, runtime } = await startWithPod()
    runtime.setNodes(['a1', 'a3', 'a4'].map((name) => ({ name, labels: { [zoneLabel]: 'a' } })))
    await run('first', 'a3', 'data')
    await run('second', 'a4', 'data')
    expect(await readyAfter(15)).toEqual(['old'])
    await pods.delete('default', 'old')
    expect(await readyAfter(30)).toHaveLength(1)
  })

  it('does not wait for a driver that is not known to attach', async () => {
    const { run, readyAfter } = await startWithPod(withStandIns([gp2]))
    await run('new', 'a2', 'data')
    expect(await readyAfter(5)).toEqual(['new', 'old'])
  })

  it('provisions nothing for a class without the mark', async () => {
    const { readyAfter } = await startWithPod([gp2, ebs])
    expect(await readyAfter(5)).toEqual([])
  })

  it('stays still, and holds the volume, if the export has no VolumeAttachments or CSIDrivers', async () => {
    const source = await startWithPod()
    const kinds = {
      Node: resources.nodes,
      Pod: resources.pods,
      PersistentVolume: resources.persistentVolumes,
      PersistentVolumeClaim: resources.persistentVolumeClaims,
    }
    const exported: UnknownObject[] = []
    for (const [kind, resource] of Object.entries(kinds))
      for (const item of (await source.client.resource<UnknownObject>(resource).list()).items)
        exported.push({ ...item, apiVersion: 'v1', kind })
    const objects = withStandIns(exported)
    const { client, run, readyAfter } = await start(objects, new VirtualClock(source.clock.now()))
    const { uid } = objects.find(({ kind }) => kind === 'VolumeAttachment')?.metadata ?? {}
    expect((await client.resource(resources.volumeAttachments).list()).items).toMatchObject([{ metadata: { uid } }])
    await run('new', 'a2', 'data')
    expect(await readyAfter(5)).toEqual(['old'])
  })
})

describe.each(['Validating', 'Mutating'])('a copied %sWebhookConfiguration', { timeout: 60_000 }, (type) => {
  it('fails only while its Service is missing or has no ready endpoint, as its failurePolicy says', async () => {
    const hook = (name: string, clientConfig: object, failurePolicy = 'Fail') => ({
      name: `${name}.example.com`,
      clientConfig,
      failurePolicy,
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
      namespaceSelector: {},
      objectSelector: {},
      rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'], operations: ['CREATE'], scope: '*' }],
    })
    const at = (name: string) => ({ service: { namespace: 'default', name } })
    const webhooks = [
      hook('url', { url: 'https://127.0.0.1:1/token' }),
      hook('late', at('late')),
      hook('manual', at('manual')),
      hook('open', at('policy'), 'Ignore'),
      hook('closed', at('policy')),
    ]
    const configuration = {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: `${type}WebhookConfiguration`,
      metadata: { name: 'policy' },
      webhooks,
    }
    const { client, clock, run } = await start(withStandIns([configuration]))
    const services = client.resource(resources.services)
    const ports = [{ port: 443 }]
    await services.create({ metadata: { namespace: 'default', name: 'manual' }, spec: { ports } })
    await services.create({ metadata: { namespace: 'default', name: 'policy' }, spec: { ports, selector: { app: 'policy' } } })
    await clock.advance(5_000)
    const create = () => client.resource(resources.secrets).create({ metadata: { namespace: 'default', name: 'a' } })
    await expect(create()).rejects.toThrow('service "late" not found')
    await services.create({ metadata: { namespace: 'default', name: 'late' }, spec: { ports: [{ port: 80 }] } })
    await clock.advance(1_000)
    await expect(create()).rejects.toThrow('no service port 443 found for service "late"')
    await services.delete('default', 'late')
    await services.create({ metadata: { namespace: 'default', name: 'late' }, spec: { type: 'ExternalName', externalName: 'a.invalid' } })
    await clock.advance(1_000)
    const metadata = { namespace: 'default', name: 'manual', labels: { [serviceNameLabel]: 'manual' } }
    const slices = client.resource(resources.endpointSlices)
    await slices.create({ metadata, addressType: 'IPv4', endpoints: [], ports })
    await clock.advance(1_000)
    await expect(create()).rejects.toThrow('no endpoints available for service "manual"')
    await slices.delete('default', 'manual')
    await clock.advance(1_000)
    await expect(create()).rejects.toThrow(
      'failed calling webhook "closed.example.com": failed to call webhook: Post "https://policy.default.svc:443/?timeout=10s": no endpoints available for service "policy"',
    )
    await run('policy', 'a1')
    await clock.advance(5_000)
    await expect(create()).resolves.toMatchObject({ metadata: { name: 'a' } })
  })
})
