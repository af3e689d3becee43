/** Writes the objects and statuses that controllers and kubelets would write. Nothing changes them, so every run sees the same cluster. */
import type { GroupVersionResource, KubeObject } from '../../src/api/object.js'
import type { CustomResourceDefinition } from '../../src/api/types/apiextensions-v1.js'
import type { Pod, PodSpec } from '../../src/api/types/core-v1.js'
import type { OwnerReference } from '../../src/api/types/meta-v1.js'
import { kubernetesVersion } from '../../src/api/version.js'
import type { Client, ResourceClient } from '../../src/client/client.js'
import { resources } from '../../src/client/resources.js'
import { definition, thing } from '../definitions.js'
import { sendConcurrently } from '../load.js'
import { until } from '../processes.js'
import { pod as samplePod } from '../sample-pod.js'
import type { App } from './apps.js'
import { startedAtMs } from './log-server.js'

export const replicas = 2
/** The message of the only custom resource that is not Ready. */
export const customFailure = 'the storage account has no quota left'

const nodes = 50
const kindsPerGroup = 10
const objectsPerKind = 5
const writers = 16
const startedAt = new Date(startedAtMs).toISOString()

type Fields = Readonly<Record<string, unknown>>

export async function populate(client: Client, apps: readonly App[], kinds: number, kubeletPort: number): Promise<void> {
  await sendConcurrently(nodes, writers, (index) => createNode(client, index, kubeletPort))
  for (const name of new Set(apps.map(({ namespace }) => namespace))) await create(client, resources.namespaces, { metadata: { name } })
  for (const { metadata } of (await client.resource(resources.namespaces).list()).items) await addDefaults(client, metadata.name ?? '')
  await sendConcurrently(apps.length, writers, (index) => createApp(client, apps[index] as App))
  await sendConcurrently(kinds, 2 * writers, (index) => createKind(client, index))
}

async function addDefaults(client: Client, namespace: string): Promise<void> {
  const body = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } }
  await client.resource(resources.serviceAccounts).patch(namespace, 'default', { type: 'apply', body }, { fieldManager: 'bench' })
  await create(client, resources.configMaps, { metadata: { name: 'kube-root-ca.crt', namespace }, data: { 'ca.crt': 'unused' } })
}

async function create(client: Client, of: GroupVersionResource, object: KubeObject & Fields, status?: Fields): Promise<KubeObject> {
  const resource = client.resource<KubeObject & Fields>(of)
  const created = await resource.create(object)
  return status ? resource.updateStatus({ ...created, status: { ...(created['status'] as Fields), ...status } }) : created
}

const condition = (type: string, isTrue: boolean): Fields => ({ type, status: isTrue ? 'True' : 'False', lastTransitionTime: startedAt })

function ownedBy({ apiVersion = '', kind = '', metadata: { name = '', uid = '' } }: KubeObject): OwnerReference[] {
  return [{ apiVersion, kind, name, uid, controller: true }]
}

/** The doctor expects no network add-ons on a node with kwok's annotation. */
async function createNode(client: Client, index: number, kubeletPort: number): Promise<void> {
  const metadata = { name: `node-${index}`, annotations: { 'kwok.x-k8s.io/node': 'fake' } }
  const status = {
    capacity: { cpu: '16', memory: '64Gi', pods: '110' },
    conditions: [condition('Ready', true)],
    addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: kubeletPort } },
    nodeInfo: { kubeletVersion: kubernetesVersion },
  }
  await create(client, resources.nodes, { metadata, status })
  await client.resource(resources.nodes).patch('', metadata.name, { type: 'merge', body: { spec: { taints: null } } })
}

async function createApp(client: Client, app: App): Promise<void> {
  const { name, namespace, fault } = app
  const labels = { app: name }
  const metadata = { name, namespace, labels, annotations: { 'deployment.kubernetes.io/revision': '1' } }
  const data = Object.fromEntries(Array.from({ length: 30 }, (_, at) => [`OPTION_${at}`, `value-of-option-${at}-for-${name}`]))
  await create(client, resources.configMaps, { metadata: { name, namespace }, data })

  const spec = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpecOf(app) } }
  const ready = fault?.container ? 0 : replicas
  const counts = { observedGeneration: 1, replicas, readyReplicas: ready, availableReplicas: ready }
  const conditions = [condition('Available', ready > 0), { ...condition('Progressing', true), reason: 'NewReplicaSetAvailable' }]
  const deployment = await create(client, resources.deployments, { metadata, spec }, { ...counts, updatedReplicas: replicas, conditions })
  const owned = { ...metadata, name: `${name}-6d4b75cb6d`, ownerReferences: ownedBy(deployment) }
  const replicaSet = await create(client, resources.replicaSets, { metadata: owned, spec }, counts)
  await createService(client, app, await Promise.all(Array.from({ length: replicas }, (_, at) => createPod(client, app, replicaSet, at))))
}

const imageOf = ({ name }: App): string => `registry.example.com/${name}:1.4.2`

function podSpecOf(app: App): PodSpec {
  const { name, index } = app
  const sample = (JSON.parse(samplePod(index)) as Pod).spec?.containers[0]
  return { containers: [{ ...sample, name, image: imageOf(app), envFrom: [{ configMapRef: { name } }] }] }
}

async function createPod(client: Client, app: App, owner: KubeObject, replica: number): Promise<Pod> {
  const { name, namespace, index, fault } = app
  const number = index * replicas + replica
  const ready = !fault?.container
  const metadata = { generateName: `${owner.metadata.name}-`, namespace, labels: { app: name }, ownerReferences: ownedBy(owner) }
  const status = {
    phase: ready || fault?.container?.restartCount ? 'Running' : 'Pending',
    startTime: startedAt,
    podIP: `10.128.${Math.floor(number / 250)}.${(number % 250) + 1}`,
    conditions: [
      condition('PodScheduled', true),
      condition('Initialized', true),
      condition('ContainersReady', ready),
      condition('Ready', ready),
    ],
    containerStatuses: [{ name, image: imageOf(app), ready, started: ready, state: { running: { startedAt } }, ...fault?.container }],
  }
  const pod = await create(client, resources.pods, { metadata, spec: { ...podSpecOf(app), nodeName: `node-${number % nodes}` } }, status)
  await create(client, resources.events, {
    metadata: { name: pod.metadata.name, namespace },
    involvedObject: referenceTo(pod),
    type: 'Normal',
    reason: 'Pulling',
    message: `Pulling image "${imageOf(app)}"`,
    lastTimestamp: startedAt,
  })
  return pod as Pod
}

const referenceTo = ({ kind, metadata: { namespace, name, uid } }: KubeObject): Fields => ({ kind, namespace, name, uid })

async function createService(client: Client, { name, namespace, fault }: App, pods: readonly Pod[]): Promise<void> {
  const spec = { selector: { app: fault?.serviceSelector ?? name }, ports: [{ port: 80, targetPort: 8080 }] }
  const service = await create(client, resources.services, { metadata: { name, namespace }, spec })
  await create(client, resources.endpointSlices, {
    metadata: { name, namespace, labels: { 'kubernetes.io/service-name': name }, ownerReferences: ownedBy(service) },
    addressType: 'IPv4',
    ports: [{ port: 8080 }],
    endpoints: (fault?.serviceSelector ? [] : pods).map((pod) => ({
      addresses: [pod.status?.podIP],
      conditions: { ready: !fault?.container },
      targetRef: referenceTo(pod),
    })),
  })
}

async function createKind(client: Client, index: number): Promise<void> {
  const { spec } = JSON.parse(definition(index)) as CustomResourceDefinition
  const group = `group${Math.floor(index / kindsPerGroup)}.example.com`
  const of = { group, version: 'v1', resource: spec.names.plural }
  await create(client, resources.customResourceDefinitions, { metadata: { name: `${of.resource}.${group}` }, spec: { ...spec, group } })
  await until(`${of.resource} are served`, 120_000, () => client.resource(of).list().then(Boolean), 500)
  await sendConcurrently(objectsPerKind, objectsPerKind, (at) => {
    const object = JSON.parse(thing(index, at)) as KubeObject
    const ready = index === 0 && at === 0 ? { status: 'False', reason: 'ProvisioningFailed', message: customFailure } : { status: 'True' }
    const metadata = { ...object.metadata, namespace: 'default' }
    return create(client, of, { ...object, apiVersion: `${group}/v1`, metadata }, { conditions: [{ type: 'Ready', ...ready }] })
  })
  if (index === 0) await backdate(client.resource(of), 'thing-0')
}

/** The doctor gives a failing object three minutes from its last change. */
async function backdate(resource: ResourceClient<KubeObject>, name: string): Promise<void> {
  const object = await resource.get('default', name)
  // The API server ignores an update that changes only the times.
  const managedFields = object.metadata.managedFields?.map((entry) => ({ ...entry, manager: 'operator', time: startedAt }))
  await resource.update({ ...object, metadata: { ...object.metadata, managedFields } })
}
