/** A kubeadm cluster that exists only as a list of objects, with the logs and kubelet responses that a test supplies. */
import { builtinKind } from '../../../../api/registry.js'
import { type KubeObject, parseApiVersion } from '../../../../api/object.js'
import type { TextResponse } from '../../../reads/cluster-view.js'
import { type Snapshot, takeSnapshot } from '../../../snapshot/snapshot.js'
import { dnsManifests } from '../../../../dns/manifests.js'
import { networkManifests } from '../../../../network/manifests.js'
import { kubeProxyManifests } from '../../../../proxy/manifests.js'
import { nodeOf } from './objects.js'

export interface Scenario {
  /** Replacements in the JSON of the objects. Each must match. */
  readonly edits?: readonly (readonly [from: string | RegExp, to: string])[]
  /** The objects to leave out, as "Kind/name". */
  readonly without?: readonly string[]
  readonly more?: readonly KubeObject[]
  /** The log of each workload whose pods crash. */
  readonly crashes?: Readonly<Record<string, string>>
  /** The recent log of ready pods, by pod name. */
  readonly logs?: Readonly<Record<string, string>>
  /** The response of node-1's kubelet. null is a timeout. */
  readonly kubelet?: TextResponse | null
  readonly nodes?: number
}

const server = 'https://192.0.2.1:6443'
const config = JSON.stringify({ kubeletconfig: { clusterDNS: ['10.96.0.10'], clusterDomain: 'cluster.local' } })

function installed(nodeCount: number): KubeObject[] {
  const nodes = Array.from({ length: nodeCount }, (_, at) => {
    const { status, ...node } = nodeOf(`node-${at + 1}`)
    const podCIDR = `10.${244 + (at >> 8)}.${at & 255}.0/24`
    return {
      ...node,
      metadata: { ...node.metadata, labels: { 'kubernetes.io/os': 'linux' } },
      spec: { podCIDR, podCIDRs: [podCIDR] },
      status: { ...status, addresses: [{ type: 'InternalIP', address: `192.0.${2 + (at >> 7)}.${11 + (at & 127)}` }], daemonEndpoints: { kubeletEndpoint: { Port: 10250 } } },
    }
  })
  return [
    ...nodes,
    ...dnsManifests({ serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local', tag: 'v1' }),
    ...kubeProxyManifests({ image: 'registry.k8s.io/kube-proxy:v1.34.0', server, clusterCidr: '10.244.0.0/16' }),
    ...networkManifests({ image: 'quorate/network:1', server }),
    {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'ClusterRole',
      metadata: { name: 'system:node-proxier' },
      rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['list', 'watch'] }],
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'cluster-info', namespace: 'kube-public' },
      data: { kubeconfig: JSON.stringify({ clusters: [{ cluster: { server } }] }) },
    },
  ]
}

function podsOf({ kind, metadata: { name, namespace }, spec }: KubeObject, crashes: Scenario['crashes'] = {}): KubeObject[] {
  if (kind !== 'Deployment' && kind !== 'DaemonSet') return []
  const { template } = spec
  const ready = crashes[name] === undefined
  const state = ready ? { state: { running: {} } } : { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated: { exitCode: 1 } } }
  return (template.spec.nodeSelector['kubernetes.io/os'] === 'linux' ? ['node-1', 'node-2'] : []).map((nodeName) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...template.metadata, name: `${name}-${nodeName}`, namespace, ownerReferences: [{ kind, name, controller: true }] },
    spec: { ...template.spec, nodeName },
    status: {
      phase: 'Running',
      podIP: '10.244.0.2',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }],
      containerStatuses: [{ name: template.spec.containers[0].name, ready, restartCount: ready ? 0 : 3, ...state }],
    },
  }))
}

export function addonCluster({ edits = [], without = [], more = [], crashes, logs, kubelet, nodes = 2 }: Scenario = {}): Promise<Snapshot> {
  let json = JSON.stringify(installed(nodes).filter(({ kind, metadata }) => !without.includes(`${kind}/${metadata.name}`)))
  for (const [from, to] of edits) {
    const edited = typeof from === 'string' ? json.replaceAll(from, to) : json.replace(from, to)
    if (edited === json) throw new Error(`${from} matches nothing`)
    json = edited
  }
  const created: KubeObject[] = [...JSON.parse(json), ...more]
  const objects = [...created, ...created.flatMap((object) => podsOf(object, crashes))]
  const resourceOf = ({ apiVersion = '', kind = '' }: KubeObject) => builtinKind({ ...parseApiVersion(apiVersion), kind })?.resource
  return takeSnapshot({
    nowMs: 0,
    list: async ({ resource }) => objects.filter((object) => resourceOf(object) === resource) as never,
    secretKeys: async () => [],
    names: async () => new Set(),
    metadata: async () => [],
    readLog: async ({ metadata }) => crashes?.[metadata.ownerReferences?.[0]?.name ?? '']?.split('\n').map((text) => ({ ms: 0, text })) ?? [],
    async text(path) {
      const found = objects.find((each) => path.endsWith(`/namespaces/${each.metadata.namespace}/${resourceOf(each)}/${each.metadata.name}`))
      return { status: found ? 200 : 404, body: JSON.stringify(found ?? {}) }
    },
    async forwarded(path) {
      if (kubelet !== undefined && path.includes('/nodes/node-1/')) return kubelet ?? undefined
      const [, pod] = /\/pods\/([^/]+)\/log/.exec(path) ?? []
      if (pod) return { status: 200, body: logs?.[pod] ?? '' }
      return { status: 200, body: path.endsWith('/configz') ? config : '' }
    },
  })
}
