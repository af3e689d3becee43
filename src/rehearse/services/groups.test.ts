import { expect, test } from 'vitest'
import { Inventory } from '../inventory.js'
import { replicaGroupsOf } from './groups.js'
import { declaredNeeds, invalidNeeds, needsAnnotation } from './needs.js'

const component = 'app.kubernetes.io/component'

function pods(name: string, options = {}) {
  const { replicas = 3, kind = 'StatefulSet', namespace = 'shop', image = 'app', containers, labels, annotations } = options
  const ownerReferences = [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }]
  return Array.from({ length: replicas }, (_, at) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace, name: `${name}-${at}`, labels: { app: 'x', ...labels }, annotations, ownerReferences },
    spec: { containers: containers ?? [{ name: 'main', image }] },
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
  [1, { minAvailable: 1 }, 1],
  [2, { minAvailable: 2 }, 1],
  [2, { maxUnavailable: 1 }, 1],
  [3, { maxUnavailable: 1 }, 2],
  [3, { maxUnavailable: 0 }, 1],
  [3, { minAvailable: '51%' }, 2],
  [3, { maxUnavailable: '34%' }, 1],
  [4, { maxUnavailable: 1 }, 3],
  [4, { minAvailable: '50%' }, 1],
  [5, { maxUnavailable: 1 }, 1],
  [5, { maxUnavailable: '25%' }, 3],
])('a StatefulSet of %d with the budget %j needs %d, and a stateless workload needs 1', (replicas, spec, needed) => {
  expect(groupsOf([pods('a', { replicas }), budget(spec)])).toMatchObject([{ needed }])
  expect(groupsOf([pods('a', { replicas, kind: 'ReplicaSet' }), budget(spec)])).toMatchObject([{ needed: 1 }])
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
])('three replicas of %s with %j need %d', (name, options, needed) => {
  expect(groupsOf([pods(name, options)])).toMatchObject([{ needed }])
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
