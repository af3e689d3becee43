/** The objects that the clients write. */
import { createHash, randomBytes } from 'node:crypto'
import { group, thing } from '../definitions.js'
import { pod as samplePod } from '../sample-pod.js'
import type { Manifest } from './client.js'

/** Every listed object has this text exactly once in its metadata, so a client can count objects in any encoding without decoding them. */
export const marker = 'counted-object'
export const annotations = { 'example.com/marker': marker }

export const podsPerNode = 25
export const nodeOf = (pod: number): string => `node-${Math.floor(pod / podsPerNode)}`

const timeAt = (second: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, second)).toISOString().replace('.000', '')
const microTimeAt = (second: number): string => timeAt(second).replace('Z', '.000000Z')

interface SamplePod extends Manifest {
  readonly metadata: { readonly name: string; readonly labels: object; readonly annotations: object }
  readonly spec: object
}

/** Returns a pod that mounts the ConfigMap "settings". Without `nodeName`, it waits for a scheduler. */
export function pod(i: number, nodeName?: string): SamplePod {
  const sample = JSON.parse(samplePod(i)) as SamplePod
  return {
    ...sample,
    metadata: { ...sample.metadata, annotations: { ...sample.metadata.annotations, ...annotations } },
    spec: { ...sample.spec, nodeName, volumes: [{ name: 'settings', configMap: { name: 'settings' } }] },
  }
}

const podConditions = ['PodReadyToStartContainers', 'Initialized', 'Ready', 'ContainersReady', 'PodScheduled']

/** Returns a kubelet's patch for a running pod. Each `version` has other times. */
export function podStatusPatch(i: number, version: number): object {
  const podIP = `10.244.${i >> 8}.${i & 255}`
  const container = {
    name: 'main',
    image: 'registry.example.com/team/app:v1.2.3',
    imageID: `registry.example.com/team/app@sha256:${digest(0)}`,
    containerID: `containerd://${digest(i + version)}`,
    lastState: {},
    ready: true,
    restartCount: version,
    started: true,
    state: { running: { startedAt: timeAt(version) } },
  }
  return {
    status: {
      '$setElementOrder/conditions': podConditions.map((type) => ({ type })),
      conditions: podConditions.map((type) => ({ type, status: 'True', lastProbeTime: null, lastTransitionTime: timeAt(version) })),
      containerStatuses: [container],
      hostIP: '10.0.0.1',
      hostIPs: [{ ip: '10.0.0.1' }],
      phase: 'Running',
      podIP,
      podIPs: [{ ip: podIP }],
      startTime: timeAt(0),
    },
  }
}

/** Returns 64 hexadecimal digits that compress as badly as a real digest. */
const digest = (seed: number): string => createHash('sha256').update(String(seed)).digest('hex')

const nodeConditions = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'Ready']

export function node(name: string): Manifest {
  const capacity = { cpu: '8', 'ephemeral-storage': '100Gi', memory: '32Gi', pods: '110' }
  const labels = { 'kubernetes.io/arch': 'amd64', 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' }
  const conditions = nodeConditions.map((type) => ({
    type,
    status: type === 'Ready' ? 'True' : 'False',
    reason: `Kubelet${type}`,
    message: `the kubelet reports the condition ${type}`,
    lastHeartbeatTime: timeAt(0),
    lastTransitionTime: timeAt(0),
  }))
  const images = Array.from({ length: 20 }, (_, k) => ({
    names: [`registry.example.com/app-${k}@sha256:${digest(k)}`, `registry.example.com/app-${k}:v1`],
    sizeBytes: 50_000_000 + k,
  }))
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, status: { capacity, allocatable: capacity, conditions, images } }
}

export function nodeStatusPatch(version: number): object {
  const conditions = nodeConditions.map((type) => ({ type, lastHeartbeatTime: timeAt(version) }))
  return { status: { '$setElementOrder/conditions': nodeConditions.map((type) => ({ type })), conditions } }
}

export function deployment(name: string, version = 0): Manifest {
  const labels = { app: name }
  const template = { metadata: { labels, annotations: { 'example.com/version': String(version) } }, spec: pod(0).spec }
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: { replicas: 3, selector: { matchLabels: labels }, template },
  }
}

export function customResource(i: number): Manifest {
  const sample = JSON.parse(thing(0, i)) as Manifest
  return { ...sample, metadata: { name: `thing-${i}`, annotations } }
}

export const thingsIn = (namespace: string): string => `/apis/${group}/v1/namespaces/${namespace}/things0`

export function event(name: string, namespace: string, podName: string): Manifest {
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name, namespace, annotations },
    involvedObject: { apiVersion: 'v1', kind: 'Pod', namespace, name: podName, fieldPath: 'spec.containers{main}' },
    reason: 'Pulled',
    message: 'Container image "registry.example.com/team/app:v1.2.3" already present on machine',
    source: { component: 'kubelet', host: 'node-0' },
    firstTimestamp: timeAt(0),
    lastTimestamp: timeAt(0),
    count: 1,
    type: 'Normal',
    reportingComponent: 'kubelet',
    reportingInstance: 'node-0',
  }
}

export function controllerEvent(name: string, namespace: string): Manifest {
  return {
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { name, namespace },
    regarding: { apiVersion: `${group}/v1`, kind: 'Thing0', namespace, name: 'thing-0' },
    eventTime: microTimeAt(0),
    action: 'Reconcile',
    reason: 'Scaled',
    note: 'Scaled the Deployment to 3 replicas',
    reportingController: 'example.com/operator',
    reportingInstance: 'operator-0',
    type: 'Normal',
  }
}

export function lease(name: string, version: number, resourceVersion?: string): Manifest {
  const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTimeAt(version) }
  return { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name, resourceVersion }, spec }
}

/** Returns the record of a Helm release, whose data is already compressed. */
export function releaseSecret(name: string, status: string): Manifest {
  const release = Buffer.from(randomBytes(6_500).toString('base64')).toString('base64')
  const metadata = { name: `sh.helm.release.v1.${name}.v1`, labels: { name, owner: 'helm', status, version: '1' }, annotations }
  return { apiVersion: 'v1', kind: 'Secret', metadata, type: 'helm.sh/release.v1', data: { release } }
}
