/** The picture of a local cluster with stacked etcd. cp-N and worker-N are in the Nth zone, and cp-2 has the leaders. */
import { responding } from '../../adm/testdata/etcd-reports.js'
import { keyOf, type KubeObject } from '../../api/object.js'
import { serviceNameLabel } from '../../api/well-known.js'
import type { ApiView, Power } from '../model.js'
import type { ApiCache } from '../observe/api-cache.js'
import type { HostReadings } from '../observe/host-poller.js'
import { type Picture, pictureOf } from '../view/picture.js'

const controlPlanes = ['cp-1', 'cp-2', 'cp-3']
const workers = ['worker-1', 'worker-2', 'worker-3']
const zoneOf = (node: string): string => `zone-${'abc'[Number(node.at(-1)) - 1]}`

const lister = (objects: readonly KubeObject[]) => ({ list: () => objects, get: (key: string) => objects.find((each) => keyOf(each) === key) })
const slice = (name: string, endpoints: readonly object[]) => ({ metadata: { namespace: 'default', labels: { [serviceNameLabel]: name } }, endpoints })

/** The API still reports every pod and endpoint as ready, whatever the power of its node. */
function cacheOf(nowMs: number): ApiCache {
  const pods = workers.map((nodeName) => ({
    metadata: { namespace: 'default', name: `web-${nodeName}`, ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }] },
    spec: { nodeName },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  }))
  const lease = { metadata: { namespace: 'kube-system', name: 'kube-scheduler' }, spec: { holderIdentity: 'cp-2_1', leaseDurationSeconds: 15 } }
  const ofWeb = workers.map((nodeName) => ({ addresses: [nodeName], nodeName }))
  return {
    nodes: lister([]),
    pods: lister(pods),
    leases: lister([lease]),
    slices: lister([slice('web', ofWeb), slice('kubernetes', [{ addresses: ['10.0.0.1'] }])]),
    budgets: lister([]),
    podsOn: (node: string) => pods.filter(({ spec }) => spec.nodeName === node),
    podsOf: () => pods,
    unscheduledPods: () => [],
    staticPods: () => [],
    heartbeatAtMs: () => 0,
    renewedAtMs: () => nowMs,
    missing: () => [],
  } as unknown as ApiCache
}

function hostsOf(powers: Readonly<Record<string, Power>>): HostReadings {
  const powerOf = (name: string): Power => powers[name] ?? 'on'
  const running = controlPlanes.filter((name) => powerOf(name) === 'on')
  return {
    nodes: [...controlPlanes, ...workers].map((name) => ({
      name,
      role: workers.includes(name) ? 'worker' : 'control-plane',
      address: '',
      zone: zoneOf(name),
      machine: powerOf(name) === 'off' ? 'off' : 'on',
      ...(powerOf(name) === 'paused' ? { paused: true } : {}),
    })),
    processes: [],
    storeKind: 'stacked',
    members: controlPlanes,
    powerOf,
    reports: new Map(running.map((name) => [name, responding(Number(name.at(-1)), { leaderId: '2' })])),
    serving: new Map(running.map((name) => [name, true])),
    components: new Map(running.map((node) => [node, [{ name: 'kube-apiserver', node, state: 'Running', ready: true, restarts: 0 }]])),
    componentNames: ['kube-apiserver'],
    dropped: undefined,
    holders: [],
    isComplete: true,
  }
}

export function stackedPicture(powers: Readonly<Record<string, Power>> = {}, nowMs = 0, state: ApiView['state'] = 'available'): Picture {
  return pictureOf({ nowMs, api: { state, sinceMs: 0 }, cache: cacheOf(nowMs), hosts: hostsOf(powers) }, undefined)
}
