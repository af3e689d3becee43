/** Healthy workloads, each with the objects that its controller has created. */
import type { PodSpec } from '../../src/api/types/core-v1.js'
import { condition, digestOf, type Exported, type Fields, ownedBy, stored } from './metadata.js'
import { csiDriver, type Host, type Place, zoneLabel } from './nodes.js'
import { runningPod } from './pods.js'

export interface App {
  readonly name: string
  readonly namespace: string
  readonly labels: Record<string, string>
  readonly podSpec: PodSpec
  /** One place for each replica. */
  readonly places: readonly Place[]
  readonly startSeconds: number
}

export const storageClassName = 'zonal'
const claimSpec = {
  accessModes: ['ReadWriteOnce'],
  storageClassName,
  volumeMode: 'Filesystem',
  resources: { requests: { storage: '20Gi' } },
}

const hashOf = ({ name }: App): string => digestOf(name).slice(0, 10)
const generatedName = (prefix: string, index: number): string => `${prefix}${index.toString(36).padStart(5, '0')}`
const countsOf = (replicas: number): Fields => ({ observedGeneration: 1, replicas, readyReplicas: replicas, availableReplicas: replicas })

function specOf(app: App, labels: App['labels'] = app.labels): Fields {
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: app.podSpec } }
}

function workload(kind: string, app: App, spec: Fields, status: Fields, annotations?: Record<string, string>): Exported {
  const { name, namespace, labels } = app
  const metadata = { name, namespace, labels, generation: 1, ...(annotations && { annotations }) }
  return stored('apps/v1', kind, metadata, { spec: { ...specOf(app), revisionHistoryLimit: 10, ...spec }, status })
}

function revisionOf(app: App, owner: Exported, hashLabel: string): Exported {
  const labels = { ...app.labels, [hashLabel]: hashOf(app) }
  const metadata = { name: `${app.name}-${hashOf(app)}`, namespace: app.namespace, labels, ownerReferences: ownedBy(owner) }
  const template = { $patch: 'replace', metadata: { labels: app.labels }, spec: app.podSpec }
  return stored('apps/v1', 'ControllerRevision', metadata, { revision: 1, data: { spec: { template } } })
}

export function* deploymentObjects(app: App): Generator<Exported> {
  const { namespace, places } = app
  const replicas = places.length
  const revision = { 'deployment.kubernetes.io/revision': '1' }
  const strategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' } }
  const conditions = [
    condition('Available', 60, { reason: 'MinimumReplicasAvailable' }),
    condition('Progressing', 60, { reason: 'NewReplicaSetAvailable' }),
  ]
  const status = { ...countsOf(replicas), updatedReplicas: replicas, conditions }
  const deployment = workload('Deployment', app, { replicas, strategy, progressDeadlineSeconds: 600 }, status, revision)
  const name = `${app.name}-${hashOf(app)}`
  const labels = { ...app.labels, 'pod-template-hash': hashOf(app) }
  const annotations = {
    ...revision,
    'deployment.kubernetes.io/desired-replicas': String(replicas),
    'deployment.kubernetes.io/max-replicas': String(Math.ceil(1.25 * replicas)),
  }
  const replicaSet = stored(
    'apps/v1',
    'ReplicaSet',
    { name, namespace, labels, annotations, generation: 1, ownerReferences: ownedBy(deployment) },
    { spec: { ...specOf(app, labels), replicas }, status: { ...countsOf(replicas), fullyLabeledReplicas: replicas } },
  )
  yield* [deployment, replicaSet]
  const metadata = { generateName: `${name}-`, namespace, labels, ownerReferences: ownedBy(replicaSet) }
  for (const [index, place] of places.entries())
    yield runningPod({ ...metadata, name: generatedName(metadata.generateName, index) }, app.podSpec, place, app.startSeconds)
}

function volumeObjects({ namespace, labels }: App, name: string, host: Host): Exported[] {
  const annotations = { 'pv.kubernetes.io/bind-completed': 'yes', 'pv.kubernetes.io/bound-by-controller': 'yes' }
  const claim = stored('v1', 'PersistentVolumeClaim', {
    name,
    namespace,
    labels,
    annotations,
    finalizers: ['kubernetes.io/pvc-protection'],
  })
  const volumeName = `pvc-${claim.metadata.uid}`
  const volumeHandle = `vol-${digestOf(name).slice(0, 17)}`
  const { resources, ...common } = claimSpec
  const volume = {
    ...common,
    capacity: resources.requests,
    persistentVolumeReclaimPolicy: 'Delete',
    claimRef: { apiVersion: 'v1', kind: claim.kind, namespace, name, uid: claim.metadata.uid },
    csi: { driver: csiDriver, volumeHandle, fsType: 'ext4' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: [host.zone] }] }] } },
  }
  const attachment = {
    spec: { attacher: csiDriver, nodeName: host.name, source: { persistentVolumeName: volumeName } },
    status: { attached: true },
  }
  return [
    {
      ...claim,
      spec: { ...claimSpec, volumeName },
      status: { phase: 'Bound', accessModes: common.accessModes, capacity: volume.capacity },
    },
    stored(
      'v1',
      'PersistentVolume',
      { name: volumeName, finalizers: ['kubernetes.io/pv-protection'] },
      { spec: volume, status: { phase: 'Bound' } },
    ),
    stored('storage.k8s.io/v1', 'VolumeAttachment', { name: `csi-${digestOf(volumeHandle + csiDriver + host.name)}` }, attachment),
  ]
}

export function* statefulSetObjects(app: App): Generator<Exported> {
  const replicas = app.places.length
  const revision = `${app.name}-${hashOf(app)}`
  const spec = {
    replicas,
    serviceName: app.name,
    podManagementPolicy: 'OrderedReady',
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain', whenScaled: 'Retain' },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimSpec }],
  }
  const status = {
    ...countsOf(replicas),
    currentReplicas: replicas,
    updatedReplicas: replicas,
    currentRevision: revision,
    updateRevision: revision,
    collisionCount: 0,
  }
  const set = workload('StatefulSet', app, spec, status)
  yield* [set, revisionOf(app, set, 'controller.kubernetes.io/hash')]
  for (const [index, place] of app.places.entries()) {
    const name = `${app.name}-${index}`
    const labels = {
      ...app.labels,
      'controller-revision-hash': revision,
      'statefulset.kubernetes.io/pod-name': name,
      'apps.kubernetes.io/pod-index': String(index),
    }
    const metadata = { name, generateName: `${app.name}-`, namespace: app.namespace, labels, ownerReferences: ownedBy(set) }
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }]
    yield runningPod(metadata, { ...app.podSpec, hostname: name, subdomain: app.name, volumes }, place, app.startSeconds)
    yield* volumeObjects(app, `data-${name}`, place.host)
  }
}

export function* daemonSetObjects(app: App): Generator<Exported> {
  const counts = ['currentNumberScheduled', 'desiredNumberScheduled', 'numberAvailable', 'numberReady', 'updatedNumberScheduled']
  const status = { ...Object.fromEntries(counts.map((key) => [key, app.places.length])), numberMisscheduled: 0, observedGeneration: 1 }
  const updateStrategy = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } }
  const set = workload('DaemonSet', app, { updateStrategy }, status, { 'deprecated.daemonset.template.generation': '1' })
  yield* [set, revisionOf(app, set, 'controller-revision-hash')]
  const labels = { ...app.labels, 'controller-revision-hash': hashOf(app), 'pod-template-generation': '1' }
  const metadata = { generateName: `${app.name}-`, namespace: app.namespace, labels, ownerReferences: ownedBy(set) }
  for (const [index, place] of app.places.entries()) {
    const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: [place.host.name] }] }]
    const spec = { ...app.podSpec, affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } }
    yield runningPod({ ...metadata, name: generatedName(metadata.generateName, index) }, spec, place, app.startSeconds)
  }
}
