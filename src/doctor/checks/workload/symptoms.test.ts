/** Runs the checks on plain objects. As in an export, every kind that a test does not list is unknown. */
import { expect, test } from 'vitest'
import { clientOver } from '../../bundle/replies.js'
import { viewCluster } from '../../reads/cluster-view.js'
import { diagnose } from '../../verdict/diagnose.js'
import { examine } from '../../findings/examination.js'
import { nodeDifferences } from '../../host/differences/node-differences.js'
import { notRecordedStatus } from '../../reads/out-of-reach.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { checks } from '../checks.js'

const ids = 'unschedulable unavailable create-refused claim-pending sandbox-failed image-pull evicted node-not-ready unexplained'
const symptomChecks = checks.filter(({ id }) => ids.split(' ').includes(id))
const nowMs = Date.parse('2030-01-01T12:00:00Z')
const ago = (seconds) => new Date(nowMs - seconds * 1000).toISOString()
const meta = (name, more = {}) => ({ name, namespace: 'shop', creationTimestamp: ago(100), ...more })

async function diagnosisOf(objects) {
  const lists = { pods: [], ...objects }
  const client = clientOver(async ({ path }) => {
    const items = lists[path.split('?')[0].split('/').at(-1)]
    return items ? { status: 200, json: { metadata: {}, items } } : { status: 501, json: notRecordedStatus }
  })
  const api = await takeSnapshot(viewCluster(client, { nowMs }))
  const differences = await examine([nodeDifferences], { hosts: [], shared: [], nowMs, api })
  return diagnose([await examine(symptomChecks, api), differences])
}

function node(name, { spec = {}, labels = {}, failure = '', nodeInfo = {} } = {}) {
  const conditions = [{ type: 'Ready', status: failure ? 'False' : 'True', message: failure }]
  return {
    metadata: { name, labels, creationTimestamp: ago(9000) },
    spec,
    status: { conditions, nodeInfo, allocatable: { pods: '9' } },
  }
}

function pod(spec = {}, status = {}, metadata = {}) {
  return {
    metadata: meta('web-0', metadata),
    spec: { containers: [{ name: 'main', image: 'web:1' }], ...spec },
    status: { phase: 'Pending', ...status },
  }
}

function rejected(spec, message = '0/1 nodes are available') {
  const condition = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }
  return pod(spec, { conditions: [condition] })
}

function event(reason, message, more = {}) {
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: 'web-0' }
  return { metadata: {}, involvedObject, reason, message, lastTimestamp: ago(5), ...more }
}

const owned = { ownerReferences: [{ kind: 'ReplicaSet', name: 'web', controller: true }] }
const running = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const replacement = pod({ nodeName: 'a' }, running, owned)
const preemptions = (...ages) => ages.map((age) => event('Preempted', 'Preempted by a pod', { lastTimestamp: ago(age) }))
const lowMemory = { phase: 'Failed', reason: 'Evicted', message: 'The node was low on resource: memory.' }
const evictions = (...ages) =>
  ages.map((age) => pod({ nodeName: 'a' }, { ...lowMemory, startTime: ago(age) }, { ...owned, name: `web-${age}` }))
const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]
const cordoned = node('a', { spec: { unschedulable: true }, labels: { pool: 'x' } })
const tainted = (name) => node(name, { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } })
const runtime = (version, kernelVersion) => ({ containerRuntimeVersion: `containerd://${version}`, kernelVersion })

test.each([
  [
    'a missing label, without volumes',
    { nodes: [tainted('a')], pods: [rejected({ nodeSelector: { pool: 'x' }, volumes })] },
    /no node has the label pool=x .* also tolerate the taint gpu/,
  ],
  ['a pod that no scheduler has seen, without nodes', { pods: [pod()] }, /^kube-scheduler is not/],
  [
    'a selector that leaves only a cordoned node',
    { nodes: [cordoned, node('b'), node('c')], pods: [rejected({ nodeSelector: { pool: 'x' } })] },
    /a is cordoned, and its nodeSelector \(pool=x\) excludes 2 other nodes/,
  ],
  [
    'taints that leave only a cordoned node',
    { nodes: [cordoned, tainted('b'), tainted('c')], pods: [rejected({})] },
    /a is cordoned, and .* taint gpu:NoSchedule excludes 2 other nodes/,
  ],
  [
    'a missing PVC under a quota',
    {
      pods: [rejected({ volumes }, 'persistentvolumeclaim "data" not found')],
      resourcequotas: [{ metadata: meta('disk'), status: { hard: { 'requests.storage': '1Gi' } } }],
    },
    /data does not exist \| ResourceQuota disk may have rejected it/,
  ],
  [
    'a volume that another PVC holds',
    {
      persistentvolumeclaims: [{ metadata: meta('data'), spec: { storageClassName: '' } }],
      persistentvolumes: [{ metadata: { name: 'disk' }, spec: { claimRef: meta('old') } }],
      storageclasses: [],
    },
    /disk is bound to PVC shop\/old/,
  ],
  [
    'a new pod whose sandbox keeps running out of memory',
    {
      pods: [pod({ nodeName: 'a' }, {}, { creationTimestamp: ago(15) })],
      events: [event('FailedCreatePodSandBox', 'memory limit too low?', { count: 2 })],
    },
    /its memory limit is too low/,
  ],
  [
    'an unreachable registry beside a missing pull Secret',
    {
      pods: [
        pod(
          { nodeName: 'a', imagePullSecrets: [{ name: 'login' }] },
          { containerStatuses: [{ name: 'main', state: { waiting: { reason: 'ErrImagePull', message: 'lookup hub: no such host' } } }] },
        ),
      ],
      secrets: [],
    },
    /hub does not resolve on the node \|.* Secret login does not exist/,
  ],
  ['repeated preemptions', { pods: [replacement], events: preemptions(9, 99, 199) }, /shop\/web were preempted 3 times/],
  ['repeated evictions', { pods: [replacement, ...evictions(9, 99, 199)] }, /shop\/web were evicted 3 times/],
  [
    'a Deployment that cannot create its ReplicaSet',
    { deployments: [{ metadata: meta('web'), status: { conditions: [{ reason: 'ReplicaSetCreateError', message: 'denied' }] } }] },
    /shop\/web cannot create ReplicaSets: denied/,
  ],
  [
    'a failing controller of an unknown kind',
    {
      events: [
        event('FailedCreate', 'denied', {
          involvedObject: { apiVersion: 'apps/v1', kind: 'DaemonSet', ...meta('agent') },
          type: 'Warning',
          count: 12,
          firstTimestamp: ago(300),
        }),
      ],
    },
    /shop\/agent keeps getting the warning FailedCreate/,
  ],
  [
    'a dead runtime on a node that also differs, without Leases',
    {
      nodes: [
        node('a', { failure: 'container runtime is down', nodeInfo: runtime('Unknown', '5') }),
        node('b', { nodeInfo: runtime('2', '6') }),
      ],
    },
    /^the container runtime on Node a is down/,
  ],
])('%s is the first cause', async (_, objects, expected) => {
  const { verdict, causes } = await diagnosisOf(objects)

  expect(`${causes[0]?.cause} | ${causes[0]?.advice}`).toMatch(expected)
  expect(verdict).toBe('unhealthy')
})

test.each([
  ['one wave of evictions', { pods: [replacement, ...evictions(97, 98, 99)] }],
  ['preemptions that have ended', { pods: [replacement], events: preemptions(2000, 2500, 3000) }],
  ['a preempted placeholder', { pods: [pod({ nodeName: 'a', priority: -1 }, running, owned)], events: preemptions(9, 99, 199) }],
])('%s: no failure', async (_, objects) => {
  expect((await diagnosisOf(objects)).causes).toEqual([])
})
