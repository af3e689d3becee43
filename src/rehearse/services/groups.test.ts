import { expect, test } from 'vitest'
import { votingSettingAnnotation } from '../../api/well-known.js'
import { Inventory } from '../inventory.js'
import { mayVote, needsMajority, replicaGroupsOf } from './groups.js'
import { declaredNeeds, invalidNeeds, needsAnnotation } from './needs.js'

const component = 'app.kubernetes.io/component'

function pods(name: string, options = {}) {
  const { replicas = 3, kind = 'StatefulSet', namespace = 'shop', image = 'app', containers, labels, annotations, specOf } = options
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }]
  return Array.from({ length: replicas }, (_, at) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name: `${name}-${at}`, labels: { app: 'x', ...labels }, annotations, ownerReferences },
    spec: { containers: containers ?? [{ name: 'main', image }], ...specOf?.(at) },
  }))
}

const metadata = { namespace: 'shop', name: 'x' }
const budget = (spec: object) => ({ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata, spec: { selector: {}, ...spec } })
const service = (spec = {}) => ({ metadata, spec: { selector: { app: 'x' }, ...spec } })

function groupsOf(objects, services = [], flags: string[] = []) {
  const inventory = new Inventory(objects.flat())
  return [...new Set(replicaGroupsOf({ inventory, services }, declaredNeeds(flags, inventory)).values())]
}

test.each([
  [1, { minAvailable: 1 }, 1, 'any-replica'],
  [2, { minAvailable: 2 }, 1, 'any-replica'],
  [2, { maxUnavailable: 1 }, 1, 'any-replica'],
  [3, { maxUnavailable: 1 }, 2, 'majority-budget'],
  [3, { maxUnavailable: 0 }, 1, 'peers'],
  [3, { maxUnavailable: '100%' }, 1, 'peers'],
  [3, { minAvailable: '51%' }, 2, 'majority-budget'],
  [3, { maxUnavailable: '34%' }, 1, 'minority-budget'],
  [4, { maxUnavailable: 1 }, 3, 'majority-budget'],
  [4, { minAvailable: '50%' }, 2, 'minority-budget'],
  [5, { maxUnavailable: 1 }, 1, 'peers'],
  [5, { maxUnavailable: '25%' }, 3, 'majority-budget'],
])('a StatefulSet of %d with the budget %j needs %d as %s, and a stateless workload needs 1', (replicas, spec, needed, rule) => {
  expect(groupsOf([pods('a', { replicas }), budget(spec)])).toMatchObject([{ needed, rule }])
  expect(groupsOf([pods('a', { replicas, kind: 'ReplicaSet' }), budget(spec)])).toMatchObject([{ needed: 1 }])
})

const autoscaler = (name: string, minReplicas: number, maxReplicas: number) => ({
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata,
  spec: { scaleTargetRef: { kind: 'StatefulSet', name }, minReplicas, maxReplicas },
})

test.each([
  ['nothing', [], 'peers'],
  ['an autoscaler', [autoscaler('a', 2, 6)], 'any-replica'],
  ['an autoscaler without a range', [autoscaler('a', 4, 4)], 'peers'],
  ["another workload's autoscaler", [autoscaler('b', 2, 6)], 'peers'],
  ['a budget that also counts other pods', [pods('b', { kind: 'ReplicaSet' }), budget({ minAvailable: 2 })], 'peers'],
])('the need of four peers with %s as evidence', (_, objects, rule) => {
  expect(groupsOf([pods('a', { replicas: 4 }), ...objects])[0]).toMatchObject({ total: 4, needed: 1, rule })
})

const claimed = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] })

test.each([
  ['DNS names', 'Cluster', (at) => ({ hostname: `a-${at}` }), 2],
  ['claims', 'Cluster', (at) => claimed(`a-${at}`), 2],
  ['nothing', 'Cluster', () => ({}), 1],
  ['one shared claim', 'Cluster', () => claimed('a'), 1],
  ['claims, as batch work', 'Cluster', (at) => ({ ...claimed(`a-${at}`), restartPolicy: 'Never' }), 1],
  ['ephemeral claims', 'ReplicaSet', (at) => claimed(`a-${at}`), 1],
])('three pods with %s, of a %s, are peers only if they are servers with identities', (_, kind, specOf, needed) => {
  expect(groupsOf([pods('a', { kind, specOf }), budget({ minAvailable: 2 })])).toMatchObject([{ needed }])
})

/** Returns a workload of one replica, with its pod. */
function member(name: string, { kind = 'Deployment', owner, spec = {}, ...options } = {}) {
  const ownerReferences = owner && [{ apiVersion: 'example.com/v1', kind: 'Store', name: owner, uid: owner, controller: true }]
  const object = { apiVersion: 'apps/v1', kind, metadata: { namespace: 'shop', name, uid: name, ownerReferences } }
  const replicas = options.replicas ?? 1
  const labels = { member: name, ...options.labels }
  return [{ ...object, spec: { replicas, template: { spec } } }, ...pods(name, { ...options, kind, replicas, labels })]
}
const members = (names: string, options = {}) => names.split(' ').map((name) => member(name, options))
const oneAtATime = budget({ maxUnavailable: 1 })

const withData = { spec: claimed('data') }
const ownServices = ['voter-a', 'voter-b'].map((name) => ({ metadata: { ...metadata, name }, spec: { selector: { member: name } } }))

test.each([
  ['a budget', [...members('voter-a voter-b voter-ac', withData), oneAtATime], [], 2, 'majority-budget'],
  ['a budget, and digits', [...members('voter1 voter2 voter3', withData), oneAtATime], [], 2, 'majority-budget'],
  ['a budget, but no data', [...members('voter1 voter2 voter3'), oneAtATime], [], 1, 'any-replica'],
  ['an owner, and their own Services', members('voter-a voter-b voter-c', { ...withData, owner: 'main' }), ownServices, 1, 'peers'],
])('numbered Deployments with %s are one service, whose names ask for no majority', (_, objects, services, needed, rule) => {
  expect(groupsOf(objects, services)).toMatchObject([{ total: 3, needed, rule }])
})

test('a budget does not join numbered Deployments that have their own Services', () => {
  expect(groupsOf([...members('voter-a voter-b voter-c', withData), oneAtATime], ownServices)).toHaveLength(3)
})

test.each([
  ['nothing ties them', members('tenant-a tenant-b tenant-c')],
  ['their names are roles', [...members('worker-mail worker-index worker-billing'), oneAtATime]],
  ['their names differ', [...members('mail-1 index-1 billing-1'), oneAtATime]],
  ['they are a pair', [...members('voter-a voter-b'), oneAtATime]],
  ['their images differ', [...members('voter-a voter-b'), member('voter-c', { image: 'other' }), oneAtATime]],
  ['their components differ', [...members('voter-a voter-b'), member('voter-c', { labels: { [component]: 'other' } }), oneAtATime]],
  ['their owners differ', [...members('voter-a voter-b', { owner: 'main' }), member('voter-c', { owner: 'other' })]],
  ["they are an operator's StatefulSets", members('shard-0 shard-1 shard-2', { owner: 'main', kind: 'StatefulSet' })],
  ['they have replicas of their own', [...members('cell-a cell-b cell-c', { replicas: 2 }), oneAtATime]],
])('numbered workloads stay apart if %s', (_, objects) => {
  expect(groupsOf(objects).filter((group) => group.members.length > 1)).toEqual([])
})

test.each([
  [{}, {}, 1],
  [claimed('data'), {}, 2],
  [{ volumes: [{ hostPath: {} }] }, {}, 2],
  [{}, { clusterIP: 'None' }, 2],
])('three Deployments with the pod spec %j behind a Service with %j need %d', (spec, serviceSpec, needed) => {
  expect(groupsOf([...members('web-a web-b web-c', { spec }), oneAtATime], [service(serviceSpec)])).toMatchObject([{ total: 3, needed }])
})

test.each([
  ['zk', { image: 'registry.example:5000/bitnami/zookeeper:3.9@sha256:00' }, 2],
  [
    'meshed',
    {
      containers: [
        { name: 'linkerd-proxy', image: 'proxy' },
        { name: 'etcd', image: 'etcd' },
      ],
    },
    2,
  ],
  ['store', { image: 'registry.k8s.io/etcd-arm64:3.5.0' }, 2],
  ['kafka-controller', { image: 'bitnami/kafka' }, 2],
  ['data-search-master', { image: 'opensearch' }, 2],
  ['search', { image: 'elasticsearch' }, 2],
  ['search-data', { image: 'elasticsearch' }, 1],
  ['search', { image: 'elasticsearch', labels: { 'elasticsearch.k8s.elastic.co/node-master': 'false' } }, 1],
  ['kafka-broker', { image: 'bitnami/kafka' }, 1],
  ['zookeeper', { image: 'zookeeper-exporter' }, 1],
  ['consul', { image: 'hashicorp/consul', kind: 'DaemonSet' }, 1],
  ['router', { image: 'mongo', labels: { [component]: 'mongos' } }, 1],
  [
    'app',
    {
      containers: [
        { name: 'vault-agent', image: 'vault' },
        { name: 'app', image: 'app' },
      ],
    },
    1,
  ],
])('three replicas of %s with %j need %d, although their budget keeps one', (name, options, needed) => {
  expect(groupsOf([pods(name, options), budget({ minAvailable: 1 })])).toMatchObject([{ needed }])
})

test('sets are one service only if they share a Service, a budget and a role', () => {
  const sets = (third = {}) => [pods('a', { replicas: 1 }), pods('b', { replicas: 1 }), pods('c', { replicas: 1, ...third })]
  const shared = budget({ maxUnavailable: 1 })
  expect(groupsOf([...sets(), shared], [service()])).toMatchObject([{ service: 'shop/x', total: 3, needed: 2 }])
  expect(groupsOf([...sets(), shared])).toHaveLength(3)
  expect(groupsOf(sets(), [service()])).toHaveLength(3)
  expect(groupsOf([...sets({ labels: { [component]: 'reader' } }), shared], [service()])).toHaveLength(2)
  expect(groupsOf([...sets({ image: 'other' }), shared], [service({ clusterIP: 'None' })])).toHaveLength(2)
})

test("Strimzi's controller pools vote together without the brokers, and an arbiter votes with its MongoDB", () => {
  const pool = (name: string, replicas: number, votes: string) =>
    pods(name, { kind: 'StrimziPodSet', replicas, labels: { 'strimzi.io/cluster': 'k', 'strimzi.io/controller-role': votes } })
  const pools = [pool('a', 2, 'true'), pool('b', 1, 'true'), pool('brokers', 4, 'false')]
  expect(groupsOf([...pools, budget({ minAvailable: 6 })], [service()])).toMatchObject([
    { total: 3, needed: 2 },
    { total: 4, needed: 1 },
  ])
  const mongo = (role: string, replicas: number) =>
    pods(role, { image: 'mongodb', replicas, labels: { [component]: role, 'app.kubernetes.io/instance': 'm' } })
  expect(groupsOf([mongo('mongodb', 2), mongo('arbiter', 1)])).toMatchObject([{ total: 3, needed: 2 }])
})

test('the flag overrides the annotation, which overrides the table', () => {
  const annotated = (value: string) => [pods('a', { image: 'etcd', annotations: { [needsAnnotation]: value } })]
  expect(groupsOf(annotated('1'))).toMatchObject([{ needed: 1, rule: 'declared' }])
  expect(groupsOf(annotated('most'), [], ['shop/a=3'])).toMatchObject([{ needed: 3, rule: 'declared' }])
  expect(groupsOf(annotated('most'))).toMatchObject([{ needed: 2, rule: 'quorum-system' }])
  const inventory = new Inventory([...annotated('most'), pods('b')].flat())
  expect(invalidNeeds(inventory, new Map())).toEqual([
    { subject: 'StatefulSet shop/a', namespace: 'shop', message: expect.stringContaining('of StatefulSet shop/a is invalid') },
  ])
  expect(invalidNeeds(inventory, declaredNeeds(['a=3'], inventory))).toEqual([])
})

test.each([
  ['a', 'is invalid'],
  ['shop/a=0', 'is invalid'],
  ['shop/a=1.5', 'is invalid'],
  ['=2', 'is invalid'],
  ['other/a=2', 'matches no workload'],
  ['a=2', 'several namespaces'],
])('--needs %s is rejected', (flag, message) => {
  expect(() => groupsOf([pods('a'), pods('a', { namespace: 'test' })], [], [flag])).toThrow(message)
})

const listening = (name: string, containerPort: number) => ({
  containers: [{ name: 'main' }, { name, ports: [{ containerPort: 1 }, { containerPort }] }],
})

test.each([
  [{ image: 'quay.io/minio/minio:1' }, 'MinIO needs'],
  [{ image: 'rabbitmq:4-management' }, 'RabbitMQ needs'],
  [{ image: 'redpanda' }, 'Redpanda needs'],
  [listening('sentinel', 26379), 'Redis Sentinel needs'],
  [{ image: 'nats', specOf: () => ({ volumes: [{ emptyDir: {} }, ...claimed('data').volumes] }) }, 'NATS JetStream needs'],
  [{ annotations: { [votingSettingAnnotation]: 'raft' } }, 'its settings name its peers and votes ("raft")'],
])('four peers with %j need a majority, but a pair does not', (options, basis) => {
  const quorum = { needed: 3, rule: 'quorum-system', basis: expect.stringContaining(basis) }
  expect(groupsOf([pods('a', { replicas: 4, ...options })])).toMatchObject([quorum])
  expect(groupsOf([pods('a', { replicas: 2, ...options })])).toMatchObject([{ needed: 1, rule: 'any-replica' }])
})

test.each([
  { image: 'memcached' },
  { image: 'cassandra' },
  { image: 'rabbitmq-exporter' },
  { image: 'nats', specOf: () => ({ volumes: [{ emptyDir: {} }] }) },
  { containers: [{ name: 'minio-gateway', image: 'minio' }] },
  listening('redis', 6379),
  listening('sentinel-proxy', 26379),
])('the need of peers with %j is unknown', (options) => {
  const [group] = groupsOf([pods('a', options)])
  expect([group.needed, group.rule, needsMajority(group), mayVote(group)]).toEqual([1, 'peers', false, true])
})

test("Alertmanager's budget is no sign of votes", () => {
  expect(groupsOf([pods('a', { image: 'alertmanager' }), oneAtATime])).toMatchObject([{ needed: 1 }])
})

test.each([
  [['opentelemetry-collector', 'app'], 1],
  [['app', 'opentelemetry-collector'], 2],
])('a gateway with the images %j and a budget that keeps a majority needs %d', (images, needed) => {
  const containers = images.map((image) => ({ name: image, image }))
  expect(groupsOf([pods('log-gateway', { containers }), oneAtATime])).toMatchObject([{ needed }])
})

test.each([
  ['quorum-system', 1, true, true],
  ['majority-budget', 2, true, true],
  ['peers', 1, false, true],
  ['minority-budget', 2, false, false],
  ['declared', 1, false, false],
])('the rule %s with a need of %d needs a majority: %s, and may vote: %s', (rule, needed, ...expected) => {
  expect([needsMajority({ rule, needed }), mayVote({ rule, needed })]).toEqual(expected)
})
