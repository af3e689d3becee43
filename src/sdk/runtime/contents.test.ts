import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { isReady } from '../../api/conditions.js'
import type { UnknownObject } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { objectsOfKind } from '../../copy/copy.js'
import { applyManifests } from '../../copy/seed/apply.js'
import { seedOf } from '../../copy/seed/seed.js'
import { exportedAtMs, exportOf, type Platform, stored } from '../../copy/testdata/exports.js'
import { createCa } from '../../pki/certificates.js'
import { clusterOf } from '../cluster.js'
import { startRuntime } from './runtime.js'

async function start(objects: UnknownObject[], allowLocalPorts: number[] = []) {
  const contents = seedOf({ source: 'test', takenAtMs: exportedAtMs, objects, manifests: [], gaps: [] })
  // As in a rehearsal, the seed has no deadlines and no CronJob runs.
  const controllers = ['*', '-cronjob-controller']
  const cluster = await clusterOf(await startRuntime({ contents, controllers, allowLocalPorts, clock: new VirtualClock(exportedAtMs) }), {})
  onTestFinished(cluster.stop)
  return { ...cluster, contents, pods: async () => (await cluster.client.resource(resources.pods).list()).items }
}

const summary = (pods: readonly Pod[]) =>
  pods.map((pod) => [pod.metadata.uid, pod.spec?.nodeName, pod.status?.phase, isReady(pod)].join(' ')).sort()
const anyKind = /./

test.each<[Platform, string, RegExp]>([
  ['eks', 'everything', anyKind],
  ['eksIpv6', 'everything but volumes', /^(?!PersistentVolume$)/],
  ['openshift', 'everything but claims and ReplicaSets', /^(?!PersistentVolumeClaim|ReplicaSet)/],
  ['gke', 'kubectl get all', /^(Pod|Service|Deployment|.*Set|.*Job|Horizontal.*)$/],
  ['aks', 'cluster-info dump', /^(Node|Pod|Service|Deployment|ReplicaSet|DaemonSet)$/],
  ['kubeadm', 'everything but revisions', /^(?!ControllerRevision)/],
])('a copy of %s with %s stays still, and can replace a pod', async (platform, _, kinds) => {
  const objects = exportOf(platform).filter(({ kind = '' }) => kinds.test(kind))
  const original = structuredClone(objects)
  const cluster = await start(objects)
  // Six minutes include the longest back-off and the collection of orphaned pods.
  await cluster.advance(kinds === anyKind ? '1h' : '6m')

  const pods = await cluster.pods()
  expect(summary(pods)).toEqual(summary(objectsOfKind(objects, 'v1', 'Pod')))
  const written = pods.filter((pod) => isReady(pod) && Number(pod.metadata.resourceVersion) > cluster.contents.objects.length + 1)
  expect(written).toEqual([])
  const container = (name: string) => pods.find(({ metadata }) => metadata.name === name)?.status?.containerStatuses?.[0]
  expect(container('crashing')?.lastState?.terminated?.exitCode).toBe(2)
  expect(container('no-image')?.state?.waiting?.reason).toMatch(/ImagePull/)
  for (const object of objectsOfKind<UnknownObject>(objects, 'v1', 'Service'))
    expect(await cluster.waitFor(object)).toMatchObject({ spec: object.spec, ...(object.status ? { status: object.status } : {}) })
  const { items: claims } = await cluster.client.resource(resources.persistentVolumeClaims).list()
  expect(claims.filter(({ status }) => status?.phase === 'Bound').map(({ metadata }) => metadata.name)).toEqual(['data-db-0'])
  expect((await cluster.client.resource(resources.nodes).list()).items.filter(isReady)).toHaveLength(2)
  expect(objects).toEqual(original)

  await cluster.delete('pod/web-7d9-1', { namespace: 'shop' })
  await cluster.advance('1m')
  const added = (await cluster.pods()).filter(({ metadata }) => !metadata.uid?.startsWith('Pod-'))
  expect(added.map((pod) => [pod.metadata.generateName, pod.spec?.priority, isReady(pod)])).toEqual([['web-7d9-', 1000, true]])
})

const schema = { openAPIV3Schema: { type: 'object' } }
const crd = stored(
  'apiextensions.k8s.io/v1/CustomResourceDefinition',
  { name: 'widgets.example.com' },
  {
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Widget', plural: 'widgets' },
      versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema })),
    },
    status: { storedVersions: ['v1'] },
  },
)

test('a copy serves custom resources without their conversion webhook, and names the objects that it leaves out', async () => {
  const conversion = {
    strategy: 'Webhook',
    webhook: { clientConfig: { service: { namespace: 'shop', name: 'convert' } }, conversionReviewVersions: ['v1'] },
  }
  const cluster = await start([
    { ...crd, spec: { ...(crd.spec as object), conversion } },
    stored('example.com/v1/Widget', { namespace: 'shop', name: 'a' }),
    stored('example.com/v1/Gadget', { name: 'b' }),
    stored('apiregistration.k8s.io/v1/APIService', { name: 'v1.example.org' }, { spec: { service: { name: 'api' } } }),
    stored(
      'rbac.authorization.k8s.io/v1/ClusterRoleBinding',
      { name: 'open' },
      { roleRef: {}, subjects: [{ kind: 'User', name: 'system:anonymous' }] },
    ),
  ])
  await cluster.advance('1s')
  await cluster.waitFor({ apiVersion: 'example.com/v2', kind: 'Widget', namespace: 'shop', name: 'a' }, { metadata: { uid: 'Widget-a' } })
  expect(cluster.contents.gaps.map(({ kind }) => kind)).toEqual(['Gadget', 'APIService', 'ClusterRoleBinding'])
  expect(cluster.contents.objects.map(({ kind }) => kind)).not.toContain('APIService')
})

test('manifests replace or patch copied objects, and the rejected ones are named', async () => {
  const { client, waitFor } = await start(exportOf('eks'))
  const metadata = { namespace: 'shop', name: 'web' }
  const gaps = await applyManifests(client, [
    { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { namespace: 'new', name: 'a' } },
    crd,
    { apiVersion: 'example.com/v1', kind: 'Gadget', metadata: { name: 'b' } },
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata,
      spec: { maxUnavailable: 1, selector: { matchLabels: { app: 'web' } } },
    },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { replicas: 3 } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { type: 'LoadBalancer', selector: { app: 'db' }, ports: [{ port: 80 }] } },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'clash' }, spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] } },
  ])
  expect(gaps.map(({ message }) => message)).toEqual([
    expect.stringMatching(/Gadget b: .* add the CRD/),
    expect.stringMatching(/default\/clash: .*already allocated/),
  ])
  await waitFor('widget/a', {}, { namespace: 'new' })
  await waitFor('pdb/web', { spec: { maxUnavailable: 1 }, status: { expectedPods: 3 } }, { namespace: 'shop' })
  await waitFor('service/web', { spec: { clusterIP: '172.20.0.80', selector: { app: 'db' } } }, { namespace: 'shop' })
})

// macOS has only one loopback address.
test.skipIf(process.platform === 'darwin')('a copy reaches every host at 127.0.0.1 (needs a second loopback address)', async () => {
  const reached = new Set<string>()
  let port = 0
  for (const host of ['127.0.0.1', '127.0.0.2']) {
    const server = createServer((socket) => socket.destroy()).on('connection', () => reached.add(host))
    onTestFinished(() => void server.close())
    await once(server.listen(port, host), 'listening')
    port = (server.address() as AddressInfo).port
  }
  const { client } = await start([], [port])
  await client.resource(resources.validatingWebhookConfigurations).create({
    metadata: { name: 'elsewhere' },
    webhooks: [
      {
        name: 'elsewhere.example.com',
        clientConfig: { url: `https://127.0.0.2:${port}`, caBundle: btoa((await createCa('hooks', { nowMs: Date.now() })).cert) },
        rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'], operations: ['CREATE'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  })
  const create = () => client.resource(resources.secrets).create({ metadata: { namespace: 'default', generateName: 'a' } })
  await vi.waitFor(() => expect(create()).rejects.toThrow('elsewhere.example.com'), 10_000)
  expect([...reached]).toEqual(['127.0.0.1'])
})
