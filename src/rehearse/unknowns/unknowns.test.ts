import { describe, expect, test } from 'vitest'
import { controlPlaneUrl } from '../../api/stand-ins.js'
import { hostnameLabel } from '../../api/well-known.js'
import { inferredAnnotation } from '../../copy/seed/inferred.js'
import { Inventory } from '../inventory.js'
import { scenariosOf } from '../scenarios.js'
import { node } from '../testdata/clusters.js'
import { scenario, workload } from '../testdata/results.js'
import { DrainedNodes } from './drained-nodes.js'
import { unknownsOf } from './unknowns.js'

const isReady = { conditions: [{ type: 'Ready', status: 'True' }] }
const aks = { upgrade: ['all'], provider: 'aks' }
const drain = { drain: ['all'] }
const revisionLabel = 'controller-revision-hash'
const metadataOf = (name: string, more = {}) => ({ namespace: 'shop', name, uid: name, ...more })
const ownedBy = (kind: string) => ({ ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'web', uid: 'web', controller: true }] })

function worker(name: string, { labels = {}, pool = 'main', taints, resources, status, annotations } = {}) {
  const { metadata, ...rest } = node(name, { ...(pool && { 'eks.amazonaws.com/nodegroup': pool }), ...labels })
  return { ...rest, metadata: { ...metadata, annotations }, spec: { taints }, status: { allocatable: resources, ...isReady, ...status } }
}

/** Returns a controller named "web" and its pods, of which the first runs on a1. */
function web({ kind = 'StatefulSet', spec = {}, container = {}, template = {}, own = {}, status, metadata, pods = [{}] } = {}) {
  const podSpec = { containers: [{ name: 'main', image: 'web:1', ...container }], ...spec }
  const ownMetadata = metadataOf('web', metadata)
  return [
    { apiVersion: 'apps/v1', kind, metadata: ownMetadata, spec: { template: { spec: { ...podSpec, ...template } }, ...own }, status },
    ...pods.map(({ revision, ready = true, ...more }, at) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: metadataOf(`web-${at}`, { labels: { [revisionLabel]: revision }, ...ownedBy(kind), ...metadata }),
      spec: { ...podSpec, nodeName: 'a1', ...more },
      status: ready ? isReady : {},
    })),
  ]
}

function find(objects, { request = { upgrade: ['all'] }, source = objects, results = [] } = {}) {
  const nodes = objects.some(({ kind }) => kind === 'Node') ? [] : [worker('a1'), worker('b1')]
  const inventory = new Inventory([...nodes, ...objects])
  const scenarios = scenariosOf({ lose: [], drain: [], ...request }, [...inventory.nodes.values()])
  const workloads = [...inventory.workloads.values()]
  const omissions = unknownsOf({ source: new Inventory(source), inventory, workloads, backends: [], calls: [], scenarios, results })
  const topics = omissions.map(({ subject }) => /\((.*)\)$/.exec(subject)[1])
  return { omissions, found: topics.join() }
}

describe('eviction webhooks', () => {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels: { team: 'shop' } } }
  const guarded = ({ rule = {}, webhook = {}, kind = 'ValidatingWebhookConfiguration', app = {} } = {}) => {
    const rules = [{ apiGroups: [''], operations: ['CREATE'], resources: ['pods/eviction'], ...rule }]
    return [namespace, ...web(app), { kind, metadata: { name: 'guard' }, webhooks: [{ name: 'guard.example.com', rules, ...webhook }] }]
  }

  test.each([
    [{}, 'evictions'],
    [{ kind: 'MutatingWebhookConfiguration' }, 'evictions'],
    [{ request: drain }, 'evictions'],
    [{ rule: { apiGroups: ['*'], operations: ['*'], resources: ['pods/*'] } }, 'evictions'],
    [{ rule: { resources: ['*/*'] } }, 'evictions'],
    [{ rule: { resources: ['*', 'pods/eviction'] } }, 'evictions'],
    [{ rule: { resources: ['*', 'pods', 'pods/exec'] } }, ''],
    [{ rule: { operations: ['DELETE'] } }, ''],
    [{ rule: { apiGroups: ['policy'] } }, ''],
    [{ rule: { scope: 'Cluster' } }, ''],
    [{ webhook: { namespaceSelector: { matchLabels: { team: 'shop' } } } }, 'evictions'],
    [{ webhook: { namespaceSelector: { matchLabels: { team: 'bank' } } } }, ''],
    [{ webhook: { objectSelector: { matchExpressions: [{ key: 'skip', operator: 'DoesNotExist' }] } } }, 'evictions'],
    [{ webhook: { objectSelector: { matchLabels: { app: 'web' } } }, app: { metadata: { labels: { app: 'web' } } } }, ''],
    [{ app: { kind: 'DaemonSet' } }, ''],
    [{ app: { spec: { tolerations: [{ operator: 'Exists' }] } }, request: { upgrade: ['all'], provider: 'karpenter' } }, ''],
    [{ request: { drain: ['node=b1'] } }, ''],
    [{ request: { lose: ['all'] } }, ''],
  ])('%j gives "%s"', (options, expected) => {
    expect(find(guarded(options), options).found).toBe(expected)
  })

  test('the omission names the webhook and the workloads', () => {
    expect(find(guarded({ webhook: { matchConditions: [{}] } })).omissions).toEqual([
      {
        subject: 'ValidatingWebhookConfiguration guard (evictions)',
        message: expect.stringMatching(/guard\.example\.com .* of StatefulSet shop\/web, if its matchConditions allow/),
      },
    ])
  })
})

describe('webhooks on new pods', () => {
  const url = { url: 'https://stand-in.invalid' }
  const service = { service: { namespace: 'shop', name: 'guard' } }
  const selector = { app: 'guard' }
  const guarded = ({ webhook = {}, resource = 'pods', spec, annotations, app = {} }) => {
    const rules = [{ apiGroups: [''], operations: ['CREATE'], resources: [resource] }]
    const webhooks = [{ name: 'guard.example.com', rules, clientConfig: spec ? service : url, ...webhook }]
    const services = spec ? [{ apiVersion: 'v1', kind: 'Service', metadata: metadataOf('guard', { annotations }), spec }] : []
    return [...web(app), ...services, { kind: 'ValidatingWebhookConfiguration', metadata: { name: 'guard' }, webhooks }]
  }

  test.each([
    [{}, 'availability'],
    [{ request: { lose: ['node=a1'] } }, 'availability'],
    [{ request: { lose: ['node=b1'] } }, ''],
    [{ app: { kind: 'DaemonSet' } }, ''],
    [{ app: { metadata: { ownerReferences: [] } } }, ''],
    [{ resource: 'secrets' }, ''],
    [{ webhook: { failurePolicy: 'Ignore' } }, ''],
    [{ webhook: { clientConfig: { url: controlPlaneUrl } } }, ''],
    [{ webhook: { clientConfig: service } }, ''],
    [{ webhook: { objectSelector: { matchLabels: selector } } }, ''],
    [{ webhook: { objectSelector: { matchLabels: selector } }, app: { metadata: { labels: selector } } }, 'availability'],
    [{ spec: {} }, 'availability'],
    [{ spec: { selector } }, ''],
    [{ spec: { type: 'ExternalName', selector } }, 'availability'],
    [{ spec: { type: 'ExternalName' }, annotations: { [inferredAnnotation]: 'true' } }, ''],
  ])('%j gives "%s"', (options, expected) => {
    expect(find(guarded(options), options).found).toBe(expected)
  })
})

describe('revisions', () => {
  const onDelete = { updateStrategy: { type: 'OnDelete' } }
  const partition = (number: number) => ({ updateStrategy: { rollingUpdate: { partition: number } } })
  const status = { currentRevision: 'old', updateRevision: 'new' }
  const [old, updated] = [{ revision: 'old' }, { revision: 'new' }]
  const stale = { own: onDelete, status, pods: [old, old] }
  const daemons = { kind: 'DaemonSet', own: onDelete, pods: [old] }
  const counted = { observedGeneration: 2, currentNumberScheduled: 1 }
  const history = (...hashes: string[]) =>
    hashes.map((hash, at) => ({
      apiVersion: 'apps/v1',
      kind: 'ControllerRevision',
      metadata: metadataOf(hash, { labels: { [revisionLabel]: hash }, ...ownedBy('DaemonSet') }),
      revision: at + 1,
    }))
  const withImage = (image: string) => ({ containers: [{ name: 'main', image }] })
  const edited = { kind: 'ReplicaSet', template: withImage('web:2') }

  test.each([
    ['an OnDelete StatefulSet', web(stale), {}, true],
    ['one with an updated pod', web({ ...stale, pods: [old, updated] }), {}, false],
    ['one whose updated pod fails', web({ ...stale, pods: [old, { ...updated, ready: false }] }), {}, false],
    ['one whose updated pod has no node', web({ ...stale, pods: [old, { ...updated, ready: false, nodeName: '' }] }), {}, true],
    ['one without a ready pod', web({ ...stale, pods: [{ ...old, ready: false }] }), {}, false],
    ['one on other nodes', web({ ...stale, template: withImage('web:2') }), { request: { drain: ['node=b1'] } }, false],
    ['one on a lost node', web(stale), { request: { lose: ['all'] } }, false],
    ['one that a manifest has changed', web({ ...stale, metadata: { generation: 2 } }), { source: web(stale) }, false],
    ['one that only a manifest has', web(stale), { source: [] }, false],
    ['a partition that holds back every pod', web({ ...stale, own: partition(2) }), {}, false],
    ['a partition that lets one pod change', web({ ...stale, own: partition(1) }), {}, true],
    ['a rollout that only the copy has finished', web({ status, pods: [updated] }), { source: web({ status, pods: [old] }) }, true],
    ['a DaemonSet on replaced nodes', [...web(daemons), ...history('old', 'new')], {}, true],
    ['one that was rolled back', [...web(daemons), ...history('new', 'old')], {}, false],
    ['one on nodes that return', [...web(daemons), ...history('old', 'new')], { request: drain }, false],
    ['a DaemonSet on a lost node', [...web(daemons), ...history('old', 'new')], { request: { lose: ['all'] } }, false],
    ['one whose status has no updated pod', web({ ...daemons, status: counted }), {}, true],
    ['one whose status has one', web({ ...daemons, status: { ...counted, updatedNumberScheduled: 1 } }), {}, false],
    ['one whose status is trimmed', web({ ...daemons, status: { currentNumberScheduled: 1 } }), {}, false],
    ['a rolling one with a trimmed status', web({ ...daemons, own: {}, status: counted }), {}, false],
    ['an edited ReplicaSet', web(edited), { request: { lose: ['all'] } }, true],
    ['an edited ReplicationController', web({ ...edited, kind: 'ReplicationController' }), {}, true],
    ['an image from a mirror', web({ ...edited, pods: [withImage('mirror.example.com/web:2')] }), {}, false],
    ['a pinned image', web({ ...edited, pods: [withImage('web@sha256:1')] }), {}, false],
    ['another digest', web({ ...edited, template: withImage('web@sha256:2'), pods: [withImage('web@sha256:1')] }), {}, true],
    ['a paused Deployment', web({ ...edited, kind: 'Deployment', own: { paused: true } }), {}, false],
  ])('%s', (_, objects, options, isUntried) => {
    expect(find(objects, options).found).toBe(isUntried ? 'new revision' : '')
  })
})

describe('the needs of a node', () => {
  const pair = (first = {}, second = {}) => [worker('a1', first), worker('b1', second)]
  const ssd = { labels: { disk: 'ssd' } }
  const selecting = (nodeSelector = ssd.labels, more = {}) => web({ spec: { nodeSelector }, ...more })
  const requiring = (term) => ({
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } } },
  })
  const byName = requiring({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a1'] }] })
  const labeled = (key: string, value = 'x') => [...pair({ labels: { [key]: value } }), ...selecting({ [key]: value })]
  const dedicated = { taints: [{ key: 'dedicated', value: 'web', effect: 'NoSchedule' }] }
  const tolerating = (toleration, more = {}) => web({ spec: { tolerations: [{ operator: 'Exists', ...toleration }] }, ...more })
  const having = (name: string, amount = '1') => ({ resources: { [name]: amount } })
  const limited = (name: string) => web({ container: { resources: { limits: { [name]: '1' } } } })
  const mounting = (path: string, type?: string, more = {}) => web({ spec: { volumes: [{ hostPath: { path, type } }] }, ...more })
  const claiming = (spec) => [
    ...web({ spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] } }),
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: metadataOf('data'), spec: { volumeName: 'data' } },
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'data' }, spec },
  ]
  const neverPulled = { container: { imagePullPolicy: 'Never' } }
  const profile = (key: string, localhostProfile: string) => ({ securityContext: { [key]: { type: 'Localhost', localhostProfile } } })
  const annotated = (value: string) => web({ metadata: { annotations: { 'container.apparmor.security.beta.kubernetes.io/main': value } } })
  const addOn = { kind: 'DaemonSet', metadata: { namespace: 'kube-system' } }
  const noPool = { pool: '' }
  const openShift = (labels = {}) => ({ pool: '', labels: { 'node.openshift.io/os_id': 'rhcos', ...labels } })
  const controlPlane = { pool: '', labels: { 'node-role.kubernetes.io/master': '' } }
  const surge = { request: { ...drain, surge: 1 } }
  const down = [scenario('upgrade all', [workload('web', 'down', { kind: 'StatefulSet' })])]

  test.each([
    ['a label of one node', labeled('disk'), 'node labels'],
    ['a label with another value', [...pair(ssd, { labels: { disk: 'hdd' } }), ...selecting()], 'node labels'],
    [
      'a label in an affinity',
      [...pair(ssd), ...web({ spec: requiring({ matchExpressions: [{ key: 'disk', operator: 'Exists' }] }) })],
      'node labels',
    ],
    ['a role', labeled('node-role.kubernetes.io/db'), 'node labels'],
    ['a label of a DaemonSet', [...pair(ssd), ...selecting(ssd.labels, { kind: 'DaemonSet' })], 'node labels'],
    ['a label of the whole pool', [...pair(ssd, ssd), ...selecting()], ''],
    ['a label of a pool of its own', [...pair(ssd, { pool: 'other' }), ...selecting()], ''],
    ['a label that another pool offers', [...pair(ssd), worker('c1', { ...ssd, pool: 'fast' }), ...selecting()], ''],
    [
      'too few nodes of that pool',
      [...pair(ssd), worker('c1', { ...ssd, pool: 'fast' }), ...selecting(ssd.labels, { pods: [{}, {}] })],
      'node labels',
    ],
    ['a label that only a failed node lacks', [...pair(ssd, { status: { conditions: [] } }), ...selecting()], ''],
    ['a label of an inferred node', [...pair({ ...ssd, annotations: { 'quorate.dev/inferred': 'true' } }), ...selecting()], ''],
    ['a label that the pod ignores', [...pair(ssd), ...web()], ''],
    ["a provider's label", labeled('karpenter.k8s.aws/instance-size'), ''],
    ["a driver's label for the zone", labeled('disk.example.com/zone', 'a'), ''],
    ['a label of one node without a pool', [...pair({ ...ssd, ...noPool }, noPool), ...selecting()], 'node labels', surge],
    ['a label of two such nodes', [...pair({ ...ssd, ...noPool }, { ...ssd, ...noPool }), worker('c1', noPool), ...selecting()], '', surge],
    ['a label of the only worker', [...pair({ ...ssd, ...noPool }, controlPlane), ...selecting()], '', surge],
    [
      'a label of two nodes of OpenShift',
      [...pair(openShift(ssd.labels), openShift(ssd.labels)), worker('c1', openShift()), ...selecting()],
      '',
      surge,
    ],
    ['a label that the node has already lost', [...pair({ labels: { disk: 'hdd' } }), ...selecting()], ''],
    ['a label of a node that returns', labeled('disk'), '', { request: drain }],
    ['a label of a reimaged node', labeled('disk'), 'node labels', { request: aks }],
    ['a hostname', selecting({ [hostnameLabel]: 'a1' }), 'node name'],
    ["a driver's label for the name", labeled('disk.example.com/node', 'a1'), 'node name'],
    ['a name in an affinity', web({ spec: byName }), 'node name'],
    ['a nodeName', web({ template: { nodeName: 'a1' } }), 'node name'],
    ['the name of a reimaged node', web({ spec: byName, template: { nodeName: 'a1' } }), '', { request: aks }],
    ["the name in a DaemonSet's pod", web({ kind: 'DaemonSet', pods: [byName] }), ''],
    ['the name of a node whose loss is known', web({ spec: byName }), '', { results: down }],
    ['a taint of one node', [...pair(dedicated), ...tolerating({ key: 'dedicated' })], 'node taints'],
    ['a taint of the whole pool', [...pair(dedicated, dedicated), ...tolerating({ key: 'dedicated' })], ''],
    ['a toleration of everything', [...pair(dedicated), ...tolerating({})], ''],
    ['a toleration of another taint', [...pair(dedicated), ...tolerating({ key: 'other' })], ''],
    ["a DaemonSet's toleration", [...pair(dedicated), ...tolerating({ key: 'dedicated' }, { kind: 'DaemonSet' })], ''],
    ["Kubernetes' taint", [...pair({ taints: [{ key: 'node.kubernetes.io/x' }] }), ...tolerating({ key: 'node.kubernetes.io/x' })], ''],
    [
      'a resource of one node',
      [...pair(having('example.com/key'), having('example.com/key', '0')), ...limited('example.com/key')],
      'node resources',
    ],
    ['huge pages of one node', [...pair(having('hugepages-2Mi')), ...limited('hugepages-2Mi')], 'node resources'],
    ['a resource of the whole pool', [...pair(having('example.com/key'), having('example.com/key')), ...limited('example.com/key')], ''],
    ['a resource that the pod ignores', [...pair(having('example.com/key')), ...web()], ''],
    ['a GPU', [...pair(having('nvidia.com/gpu')), ...limited('nvidia.com/gpu')], ''],
    ['data in a host path', mounting('/var/lib/web'), 'node data'],
    ['a path that only begins like a system path', mounting('/development'), 'node data'],
    ['the data of a terminating pod', mounting('/data', undefined, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } }), ''],
    ['a system path', mounting('/var/log/pods/'), ''],
    ['the root', mounting('/'), ''],
    ['a socket', mounting('/srv/agent.sock', 'Socket'), ''],
    ["a DaemonSet's host path", mounting('/var/lib/web', undefined, { kind: 'DaemonSet' }), ''],
    ['a host path of a lost node', mounting('/data'), '', { request: { lose: ['all'], surge: 1 } }],
    ['a host path of a control plane node', [worker('a1', { labels: { 'node-role.kubernetes.io/master': '' } }), ...mounting('/data')], ''],
    ['a hostPath volume', claiming({ hostPath: {} }), 'node data'],
    ['a local volume that the scheduler knows', claiming({ local: {}, nodeAffinity: {} }), ''],
    ['a local volume of a reimaged node', claiming({ local: {}, nodeAffinity: {} }), 'node data', { request: aks }],
    ['a remote volume', claiming({ csi: {} }), ''],
    ['an image that is never pulled', web(neverPulled), 'node images'],
    ['an image without a registry to pull from', web({ container: { image: 'localhost/web' } }), 'node images'],
    ["a provider's image", web({ ...neverPulled, ...addOn }), ''],
    ["another DaemonSet's image", web({ ...neverPulled, kind: 'DaemonSet' }), 'node images'],
    ['a seccomp profile', web({ spec: profile('seccompProfile', 'web.json') }), 'node profiles'],
    ["an operator's profile", web({ spec: profile('seccompProfile', 'operator/web.json') }), ''],
    ["a provider's profile", web({ spec: profile('seccompProfile', 'web.json'), ...addOn }), ''],
    ['an AppArmor profile', web({ container: profile('appArmorProfile', 'web') }), 'node profiles'],
    ['an AppArmor annotation', annotated('localhost/web'), 'node profiles'],
    ['the default AppArmor profile', annotated('runtime/default'), ''],
  ])('%s', (_, objects, expected, options?) => {
    expect(find(objects, options).found).toBe(expected)
  })

  test('each need is one omission of its workload, in any number of scenarios', () => {
    const objects = [...pair({ labels: { disk: 'ssd', rack: '7' } }), ...selecting()]
    expect(find(objects, { request: { upgrade: ['all', 'zone=a'] } }).omissions).toEqual([
      {
        subject: 'StatefulSet shop/web (node labels)',
        namespace: 'shop',
        message: expect.stringContaining('on the label disk=ssd of node a1.'),
      },
    ])
  })
})

test('a loss replaces no node, even together with a drain with a surge', () => {
  const inventory = new Inventory([worker('a1')])
  const scenarios = scenariosOf({ lose: ['all'], ...drain, surge: 1 }, [worker('a1')])
  expect(scenarios.map((each) => new DrainedNodes(each, inventory).replaced.size)).toEqual([0, 1])
})

test.each([
  [901, 0, 'eks', 'shutdown'],
  [900, 0, 'eks', ''],
  [1000, 1000, 'eks', ''],
  [9000, 0, 'gke', ''],
])('a grace period of %ds with a sleep of %ds on %s gives "%s"', (terminationGracePeriodSeconds, seconds, provider, expected) => {
  const objects = web({ spec: { terminationGracePeriodSeconds }, container: { lifecycle: { preStop: { sleep: { seconds } } } } })
  expect(find(objects, { request: { upgrade: ['all'], provider } }).found).toBe(expected)
})
