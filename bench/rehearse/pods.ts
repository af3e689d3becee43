/** Pod templates with the API server's defaults, and running pods with the fields that admission and the kubelet add. */
import type { Container, PodSpec, Volume } from '../../src/api/types/core-v1.js'
import type { ObjectMeta } from '../../src/api/types/meta-v1.js'
import { after, condition, digestOf, type Exported, type Fields, stored } from './metadata.js'
import type { Place } from './nodes.js'

const tokenMount = { name: 'kube-api-access-x7k2p', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount', readOnly: true }
const tokenVolume: Volume = {
  name: tokenMount.name,
  projected: {
    defaultMode: 0o644,
    sources: [
      { serviceAccountToken: { expirationSeconds: 3607, path: 'token' } },
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
      { downwardAPI: { items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }] } },
    ],
  },
}
const defaultTolerations = ['not-ready', 'unreachable'].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 300,
}))

export function templateSpec(name: string, milliCpu: number, overrides: Partial<Container> = {}): PodSpec {
  const probe = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 }
  const memory = `${4 * milliCpu}Mi`
  const container: Container = {
    name: 'main',
    image: `registry.example.com/${name}:1.4.2`,
    imagePullPolicy: 'IfNotPresent',
    env: Array.from({ length: 8 }, (_, at) => ({ name: `SETTING_${at}`, value: `value-${at}-of-${name}` })),
    ports: [{ name: 'http', containerPort: 8080, protocol: 'TCP' }],
    resources: { requests: { cpu: `${milliCpu}m`, memory }, limits: { memory } },
    readinessProbe: { ...probe, httpGet: { path: '/readyz', port: 'http', scheme: 'HTTP' } },
    livenessProbe: { ...probe, httpGet: { path: '/livez', port: 'http', scheme: 'HTTP' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
    ...overrides,
  }
  return {
    containers: [container],
    dnsPolicy: 'ClusterFirst',
    restartPolicy: 'Always',
    schedulerName: 'default-scheduler',
    securityContext: { runAsNonRoot: true, runAsUser: 1000 },
    terminationGracePeriodSeconds: 30,
  }
}

function containerStatus({ name, image, resources, volumeMounts }: Container, podIP: string): Fields {
  return {
    name,
    image,
    imageID: `${image}@sha256:${digestOf(image ?? '')}`,
    containerID: `containerd://${digestOf(podIP)}`,
    ready: true,
    started: true,
    restartCount: 0,
    state: { running: { startedAt: after(3) } },
    lastState: {},
    allocatedResources: resources?.requests,
    resources,
    volumeMounts,
    user: { linux: { uid: 1000, gid: 0, supplementalGroups: [0] } },
  }
}

export function runningPod(metadata: ObjectMeta, template: PodSpec, { host, podIP }: Place, startSeconds: number): Exported {
  const containers = template.containers.map((each) => ({ ...each, volumeMounts: [...(each.volumeMounts ?? []), tokenMount] }))
  const spec = {
    tolerations: defaultTolerations,
    priority: 0,
    ...template,
    containers,
    volumes: [...(template.volumes ?? []), tokenVolume],
    nodeName: host.name,
    enableServiceLinks: true,
    preemptionPolicy: 'PreemptLowerPriority',
    serviceAccount: 'default',
    serviceAccountName: 'default',
  }
  const transitions = { PodReadyToStartContainers: 2, Initialized: 0, Ready: startSeconds, ContainersReady: startSeconds, PodScheduled: 0 }
  const status = {
    phase: 'Running',
    observedGeneration: 1,
    qosClass: 'Burstable',
    startTime: after(0),
    hostIP: host.address,
    hostIPs: [{ ip: host.address }],
    podIP,
    podIPs: [{ ip: podIP }],
    conditions: Object.entries(transitions).map(([type, seconds]) =>
      condition(type, seconds, { lastProbeTime: null, observedGeneration: 1 }),
    ),
    containerStatuses: containers.map((each) => containerStatus(each, podIP)),
  }
  return stored('v1', 'Pod', { ...metadata, generation: 1 }, { spec, status })
}
