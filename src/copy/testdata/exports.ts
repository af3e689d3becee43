/** Builds model-written exports in the shapes that managed Kubernetes services and kubeadm produce. None comes from a real cluster. */
import { defaulterOf } from '../../api/defaulting/defaulting.js'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { builtinKind } from '../../api/registry.js'
import type { ObjectMeta } from '../../api/types/meta-v1.js'
import { hostnameLabel, osLabel, zoneLabel } from '../../api/well-known.js'

export const platforms = {
  eks: { node: 'ip-10-0-N-9.ec2.internal', version: 'v1.31.4-eks-aeac579', driver: 'ebs.csi.aws.com', pods: '10.0.N.', services: '172.20.0.' },
  eksIpv6: { node: 'i-0abN.ec2.internal', version: 'v1.33.1-eks-b9364f6', driver: 'ebs.csi.aws.com', pods: '2001:db8:N::', services: 'fd3c::' },
  gke: { node: 'gke-prod-pool-N', version: 'v1.32.2-gke.1182003', driver: 'pd.csi.storage.gke.io', pods: '10.8.N.', services: '34.118.224.' },
  aks: { node: 'aks-pool-vmss00000N', version: 'v1.33.2', driver: 'disk.csi.azure.com', pods: '10.224.N.', services: '10.0.0.' },
  openshift: { node: 'ocp-worker-N', version: 'v1.31.6', driver: 'csi.vsphere.vmware.com', pods: '10.128.N.', services: '172.30.0.' },
  kubeadm: { node: 'cp-N', version: 'v1.34.1', driver: 'rbd.csi.ceph.com', pods: '10.244.N.', services: '10.96.0.' },
}
export type Platform = keyof typeof platforms

export const exportedAtMs = Date.parse('2026-06-01T12:00:00Z')
const created = '2026-06-01T11:00:00Z'
const namespace = 'shop'
const running = { ready: true, started: true, state: { running: { startedAt: created } } }
const crashing = { restartCount: 9, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 2, finishedAt: created } } }
const waiting = (reason: string): object => ({ containerID: undefined, state: { waiting: { reason } } })

/** Returns an object as a cluster stores it. `type` looks like `apps/v1/Deployment`. */
export function stored(type: string, metadata: ObjectMeta, fields: object = {}): UnknownObject {
  const at = type.lastIndexOf('/')
  const [apiVersion, kind] = [type.slice(0, at), type.slice(at + 1)]
  const identity = { uid: `${kind}-${metadata.name}`, creationTimestamp: created, resourceVersion: '918273' }
  const object = JSON.parse(JSON.stringify({ apiVersion, kind, metadata: { ...identity, ...metadata }, ...fields })) as UnknownObject
  const builtin = builtinKind({ ...parseApiVersion(apiVersion), kind })
  if (builtin) defaulterOf(builtin)(object)
  return object
}

function childOf({ apiVersion = '', kind = '', metadata }: UnknownObject, name: string, labels: Record<string, string> = {}): ObjectMeta {
  return { namespace, name, labels, ownerReferences: [{ apiVersion, kind, name: metadata.name ?? '', uid: metadata.uid ?? '', controller: true }] }
}

const podSpec = {
  serviceAccountName: 'shop',
  priorityClassName: 'high',
  containers: [{ name: 'app', image: 'shop:1', envFrom: [{ secretRef: { name: 'keys' } }], resources: { requests: { cpu: '100m' } } }],
}

function selecting(labels: Record<string, string>, spec: object = {}): { selector: object; template: object } {
  return { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { ...podSpec, ...spec } } }
}

/** Returns a cluster with two Ready nodes and a lost one, and with healthy and broken pods in the namespace `shop`. */
export function exportOf(platform: Platform): UnknownObject[] {
  const cluster = new ExportBuilder(platform)
  return [cluster.basics(), cluster.deployment(), cluster.statefulSet(), cluster.daemonSet(), cluster.jobs(), cluster.otherPods()].flat()
}

class ExportBuilder {
  readonly #platform: Platform
  #lastAddress = 10

  constructor(platform: Platform) {
    this.#platform = platform
  }

  #value(key: keyof (typeof platforms)[Platform], node = 0): string {
    return platforms[this.#platform][key].replace('N', String(node))
  }

  #node(number: number, ready = 'True'): UnknownObject {
    const name = this.#value('node', number)
    const podCIDR = `${this.#value('pods', number)}0/24`
    const taints = ready === 'True' ? undefined : [{ key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' }]
    return stored('v1/Node', { name, labels: { [hostnameLabel]: name, [osLabel]: 'linux', [zoneLabel]: `zone-${number}`, pool: 'general' } }, {
      spec: { taints, ...(['gke', 'kubeadm'].includes(this.#platform) ? { podCIDR, podCIDRs: [podCIDR] } : {}) },
      status: {
        capacity: { cpu: '4', memory: '16Gi', pods: '58' },
        addresses: [{ type: 'InternalIP', address: `${this.#value('pods', 9)}${number}` }],
        conditions: [{ type: 'Ready', status: ready, lastHeartbeatTime: created, lastTransitionTime: created }],
        nodeInfo: { kubeletVersion: this.#value('version') },
      },
    })
  }

  #pod(metadata: ObjectMeta, node: number, spec: object = {}, container: object = running, status: object = {}): UnknownObject {
    const podIP = `${this.#value('pods', node)}${++this.#lastAddress}`
    const identity = { name: 'app', image: 'shop:1', imageID: 'shop@sha256:ab', containerID: `containerd://${this.#lastAddress}` }
    return stored('v1/Pod', { namespace, ...metadata }, {
      spec: { ...podSpec, priority: 1000, nodeName: this.#value('node', node), ...spec },
      status: {
        phase: 'Running', podIP, podIPs: [{ ip: podIP }], hostIP: `${this.#value('pods', 9)}${node}`, startTime: created,
        conditions: [{ type: 'Ready', status: container === running ? 'True' : 'False', lastTransitionTime: created }],
        containerStatuses: [{ ...identity, ready: false, restartCount: 0, ...container }],
        ...status,
      },
    })
  }

  basics(): UnknownObject[] {
    const restricted = { labels: { 'pod-security.kubernetes.io/enforce': 'restricted' }, annotations: { 'openshift.io/sa.scc.uid-range': '1000/10' } }
    const address = (last: number): object => ({
      clusterIP: this.#value('services') + last,
      clusterIPs: [this.#value('services') + last],
      ipFamilies: [this.#platform === 'eksIpv6' ? 'IPv6' : 'IPv4'],
      ipFamilyPolicy: 'SingleStack',
    })
    return [
      this.#node(1), this.#node(2), this.#node(3, 'Unknown'),
      stored('v1/Namespace', { name: namespace, ...(this.#platform === 'openshift' ? restricted : {}) }),
      ...['default', 'shop'].map((name) => stored('v1/ServiceAccount', { namespace, name })),
      stored('scheduling.k8s.io/v1/PriorityClass', { name: 'high' }, { value: 1000 }),
      stored('v1/Service', { namespace: 'default', name: 'kubernetes' }, { spec: { ...address(1), ports: [{ name: 'https', port: 443 }] } }),
      stored('v1/Service', { namespace, name: 'web' }, {
        spec: { ...address(80), type: 'LoadBalancer', selector: { app: 'web' }, ports: [{ port: 80, nodePort: 30080 }] },
        status: { loadBalancer: { ingress: [{ hostname: 'web.invalid' }] } },
      }),
    ]
  }

  /** The two ReplicaSets differed only in the value of a variable. */
  deployment(): UnknownObject[] {
    const metadata = { namespace, name: 'web', generation: 1 }
    const revision = (number: number): ObjectMeta => ({ generation: 1, annotations: { 'deployment.kubernetes.io/revision': String(number) } })
    const labels = (hash: string): Record<string, string> => ({ app: 'web', 'pod-template-hash': hash })
    const web = stored('apps/v1/Deployment', { ...metadata, ...revision(2) }, { spec: { replicas: 2, minReadySeconds: 5, ...selecting({ app: 'web' }) } })
    const set = (hash: string, number: number, replicas: number): UnknownObject =>
      stored('apps/v1/ReplicaSet', { ...childOf(web, `web-${hash}`, labels(hash)), ...revision(number) }, { spec: { replicas, minReadySeconds: 5, ...selecting(labels(hash)) } })
    const current = set('7d9', 2, 2)
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }
    return [
      web, set('5c4', 1, 0), current,
      ...[1, 2].map((node) => this.#pod(childOf(current, `web-7d9-${node}`, labels('7d9')), node)),
      stored('policy/v1/PodDisruptionBudget', metadata, { spec: { minAvailable: 2, selector: { matchLabels: { app: 'web' } } } }),
      stored('autoscaling/v2/HorizontalPodAutoscaler', metadata, { spec: { scaleTargetRef, minReplicas: 1, maxReplicas: 9 } }),
    ]
  }

  statefulSet(): UnknownObject[] {
    const capacity = { storage: '8Gi' }
    const disk = { accessModes: ['ReadWriteOnce'], storageClassName: 'disk' }
    const request = { ...disk, resources: { requests: capacity } }
    const db = stored('apps/v1/StatefulSet', { namespace, name: 'db' }, {
      spec: { ...selecting({ app: 'db' }), volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: request }] },
      status: { replicas: 1, currentRevision: 'db-6f8', updateRevision: 'db-6f8' },
    })
    const labels = { app: 'db', 'controller-revision-hash': 'db-6f8', 'statefulset.kubernetes.io/pod-name': 'db-0' }
    const claimRef = { namespace, name: 'data-db-0', uid: 'claim' }
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: 'In', values: ['zone-2'] }] }] } }
    const csi = { driver: this.#value('driver'), volumeHandle: 'vol-1' }
    return [
      db,
      stored('apps/v1/ControllerRevision', childOf(db, 'db-6f8', { app: 'db' }), { revision: 1, data: { spec: selecting({ app: 'db' }) } }),
      this.#pod(childOf(db, 'db-0', labels), 2, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: claimRef.name } }] }),
      stored('storage.k8s.io/v1/StorageClass', { name: 'disk' }, { provisioner: csi.driver, volumeBindingMode: 'WaitForFirstConsumer' }),
      stored('v1/PersistentVolume', { name: 'pvc-1' }, { spec: { ...disk, capacity, claimRef, csi, nodeAffinity }, status: { phase: 'Bound' } }),
      stored('v1/PersistentVolumeClaim', { ...claimRef, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } }, { spec: { ...request, volumeName: 'pvc-1' }, status: { phase: 'Bound', capacity } }),
      stored('v1/PersistentVolumeClaim', { namespace, name: 'classless' }, { spec: { ...request, storageClassName: undefined } }),
    ]
  }

  daemonSet(): UnknownObject[] {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: 'pool', operator: 'In', values: ['general'] }] }]
    const spec = selecting({ app: 'agent' }, { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } } })
    const agent = stored('apps/v1/DaemonSet', { namespace, name: 'agent' }, { spec })
    const labels = { app: 'agent', 'controller-revision-hash': '84b' }
    return [
      agent,
      stored('apps/v1/ControllerRevision', childOf(agent, 'agent-84b', labels), { revision: 1, data: { spec } }),
      ...[1, 2].map((node) => this.#pod(childOf(agent, `agent-${node}`, labels), node)),
    ]
  }

  jobs(): UnknownObject[] {
    const once = { restartPolicy: 'Never' }
    const { selector, template } = selecting({ app: 'report' }, once)
    const cron = stored('batch/v1/CronJob', { namespace, name: 'report' }, { spec: { schedule: '*/5 * * * *', jobTemplate: { spec: { template } } } })
    const job = stored('batch/v1/Job', childOf(cron, 'report-1'), { spec: { selector, template, manualSelector: true, activeDeadlineSeconds: 4000 }, status: { active: 1, startTime: created } })
    return [cron, job, this.#pod({ ...childOf(job, 'report-1-x', { app: 'report' }), finalizers: ['batch.kubernetes.io/job-tracking'] }, 1, once)]
  }

  otherPods(): UnknownObject[] {
    const pending = { phase: 'Pending' }
    const annotations = { 'kubernetes.io/config.mirror': 'ab', 'kubernetes.io/config.source': 'file' }
    const init = { name: 'init', image: 'shop:1' }
    return [
      this.#pod({ name: 'crashing' }, 1, {}, crashing),
      this.#pod({ name: 'unready' }, 1, {}, { ...running, ready: false }),
      this.#pod({ name: 'no-image' }, 1, {}, waiting('ImagePullBackOff'), pending),
      this.#pod({ name: 'creating' }, 1, {}, waiting('ContainerCreating'), pending),
      this.#pod({ name: 'initializing' }, 1, { initContainers: [init] }, waiting('PodInitializing'), { ...pending, initContainerStatuses: [{ ...init, ...crashing }] }),
      this.#pod({ name: 'trimmed' }, 2, {}, running, { containerStatuses: undefined, podIP: undefined, podIPs: undefined }),
      this.#pod({ ...childOf(this.#node(1), 'mirror'), annotations }, 1, { serviceAccountName: undefined, containers: [{ name: 'app', image: 'shop:1' }] }),
      this.#pod(childOf(stored('postgresql.cnpg.io/v1/Cluster', { name: 'pg' }), 'pg-1'), 2),
      stored('v1/Pod', { namespace, name: 'too-big' }, {
        spec: { containers: [{ ...init, resources: { requests: { cpu: '64' } } }] },
        status: { ...pending, conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] },
      }),
    ]
  }
}
