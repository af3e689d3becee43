import { afterEach, expect, test, vi } from 'vitest'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { schedulerConfigOf } from '../config/config.js'
import type { ExtenderConfig } from '../config/extenders.js'
import { createNode, createPod, node, pod, type TestScheduler, testScheduler } from '../testdata/scheduler.js'

let scheduler: TestScheduler | undefined
afterEach(() => scheduler?.stop())

/** Starts a scheduler with the nodes a and b. `verbs` has the handler of each path, which returns the response or an HTTP status. */
async function start(extenders: readonly ExtenderConfig[], verbs: Record<string, (args) => unknown>) {
  const calls: Record<string, unknown[]> = {}
  const started = await testScheduler(
    { extenders: extenders.map((each) => ({ urlPrefix: 'http://extender.test//', ...each })) },
    async (client) => {
      await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
      await client.resource(resources.priorityClasses).create({ metadata: { name: 'high' }, value: 100 })
      for (const name of ['a', 'b']) await createNode(client, node(name))
    },
    async (url, body) => {
      const verb = url.slice('http://extender.test/'.length)
      calls[verb] = [...(calls[verb] ?? []), JSON.parse(body)]
      const result = await verbs[verb](JSON.parse(body))
      return typeof result === 'number' ? { status: result, body: '' } : { status: 200, body: JSON.stringify(result) }
    },
  )
  scheduler = started
  const { client } = started
  const get = (name: string) => client.resource<Pod>(resources.pods).get('default', name)
  const until = <T>(check: () => T) => vi.waitFor(check, { interval: 5, timeout: 10_000 })
  return {
    client,
    calls,
    get,
    until,
    create: (...args: Parameters<typeof pod>) => createPod(client, pod(...args)),
    boundTo: (name: string, nodeName: unknown) => until(async () => expect((await get(name)).spec?.nodeName).toEqual(nodeName)),
    rejected: (name: string, reason: string, text: string) =>
      until(async () =>
        expect((await get(name)).status?.conditions?.[0]).toMatchObject({ reason, message: expect.stringContaining(text) }),
      ),
  }
}

const filter = { filterVerb: 'filter', nodeCacheCapable: true }

test('each filter sees the nodes that the previous one left, and the ignorable ones come last', async () => {
  const { create, boundTo, calls } = await start([{ ...filter, filterVerb: 'names', ignorable: true }, { filterVerb: 'objects' }], {
    objects: ({ Nodes }) => ({ Nodes: { items: Nodes.items.filter(({ metadata }) => metadata.name === 'b') } }),
    names: ({ NodeNames }) => ({ nodenames: NodeNames }),
  })
  await create('p')
  await boundTo('p', 'b')
  expect(calls.objects).toMatchObject([{ Pod: { metadata: { name: 'p' } }, Nodes: { items: [{}, {}] }, NodeNames: null }])
  expect(calls.names).toMatchObject([{ Nodes: null, NodeNames: ['b'] }])
})

test('a rejected pod reports the reasons, and is retried for an event that came during the call', async () => {
  const { client, create, boundTo, calls } = await start([filter], {
    async filter({ NodeNames }) {
      if (calls.filter.length > 1) return { NodeNames: NodeNames.filter((name) => name === 'c') }
      await createNode(client, node('c'))
      await client.resource<Node>(resources.nodes).delete('', 'a')
      await client.resource<Node>(resources.nodes).list()
      return { FailedNodes: { a: 'busy', b: 'busy' }, FailedAndUnresolvableNodes: { b: 'no license' } }
    },
  })
  await create('p')
  await boundTo('p', 'c')
  expect(scheduler?.events[0]).toContain('0/2 nodes are available: 1 busy, 1 no license.')
})

test.each([
  ['annotation', { metadata: { annotations: { devices: '1' } } }],
  ['condition', { status: { conditions: [{ type: 'DevicesReady', status: 'True' }] } }],
])("a rejected pod is retried when a node's %s changes", async (_, body) => {
  const { client, create, rejected, boundTo } = await start([{ filterVerb: 'filter' }], {
    filter: ({ Nodes }) => ({ Nodes: { items: Nodes.items.filter((each) => /devices/i.test(JSON.stringify(each))) } }),
  })
  await create('p')
  await rejected('p', 'Unschedulable', '0/2 nodes')
  await client.resource(resources.nodes).patch('', 'b', { type: 'merge', body }, { subresource: 'status' })
  await boundTo('p', 'b')
})

test('a filter that returns whole Nodes can choose one that it was not offered', async () => {
  const only = (name: string) => () => ({ Nodes: { items: [{ metadata: { name } }] } })
  const { create, boundTo } = await start([{ filterVerb: 'first' }, { filterVerb: 'second' }], { first: only('a'), second: only('b') })
  await create('p')
  await boundTo('p', 'b')
})

test('a rejection by an extender preempts nothing, and an edit of the pod leads to a new attempt', async () => {
  const { client, create, rejected, boundTo } = await start([filter], {
    filter: ({ Pod }) => (Pod.metadata.labels?.licensed ? { NodeNames: ['a'] } : { FailedNodes: { a: 'busy', b: 'busy' } }),
  })
  await create('low', { nodeName: 'a' })
  await create('p', { priorityClassName: 'high' })
  await rejected('p', 'Unschedulable', '2 No preemption victims found')
  await client.resource(resources.pods).patch('default', 'p', { type: 'merge', body: { metadata: { labels: { licensed: 'yes' } } } })
  await boundTo('p', 'a')
})

test.each([
  [500, 'failed filter with extender at URL http://extender.test/filter, code 500'],
  [{ Error: 'out of order' }, 'out of order'],
  [{ NodeNames: ['z'] }, 'claims a filtered node "z" which is not found in the input node list'],
  [{ NodeNames: 'a' }, 'wrong type'],
])('the filter response %j is a scheduling error', async (response, message) => {
  const { create, rejected } = await start([filter], { filter: () => response })
  await create('p')
  await rejected('p', 'SchedulerError', message)
})

test('failures of an ignorable extender and of scoring do not block a pod', async () => {
  const extenders = [
    { ...filter, bindVerb: 'bind', ignorable: true },
    { prioritizeVerb: 'score', weight: 1 },
  ]
  const { create, boundTo, calls } = await start(extenders, { filter: () => 500, bind: () => 500, score: () => 500 })
  await create('p')
  await boundTo('p', expect.any(String))
  expect(Object.keys(calls)).toEqual(['filter', 'score', 'bind'])
})

test("scores are weighted and scaled to the plugins' range", async () => {
  const extenders = [
    { prioritizeVerb: 'first', weight: 1 },
    { prioritizeVerb: 'second', weight: 11 },
  ]
  const { create, boundTo } = await start(extenders, { first: () => [{ Host: 'a', Score: 10 }], second: () => [{ host: 'b', score: 2 }] })
  // The plugins prefer the empty node a.
  await create('other', { nodeName: 'b', requests: { cpu: '2', memory: '4Gi' } })
  await create('p', { requests: { cpu: '1', memory: '2Gi' } })
  await boundTo('p', 'b')
})

test('an extender sees and binds only the pods with its resources, which the scheduler can ignore', async () => {
  const managedResources = [{ name: 'example.com/seat', ignoredByScheduler: true }]
  const { client, create, boundTo, calls, get } = await start([{ bindVerb: 'bind', managedResources }], {
    async bind({ PodName, PodNamespace }) {
      const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name: PodName }, target: { kind: 'Node', name: 'elsewhere' } }
      await client.resource(resources.pods).createSubresource(PodNamespace, PodName, 'binding', binding)
      return {}
    },
  })
  await create('plain')
  await create('p', { containers: [{ name: 'main', image: 'app', resources: { limits: { 'example.com/seat': '1' } } }] })
  await boundTo('p', 'elsewhere')
  await boundTo('plain', expect.stringMatching(/^[ab]$/))
  expect(calls.bind).toEqual([{ PodName: 'p', PodNamespace: 'default', PodUID: (await get('p')).metadata.uid, Node: expect.any(String) }])
})

async function full(config: ExtenderConfig, verbs: Parameters<typeof start>[1]) {
  const cluster = await start([{ preemptVerb: 'preempt', ...config }], verbs)
  for (const nodeName of ['a', 'b']) await cluster.create(`on-${nodeName}`, { nodeName, requests: { cpu: '4' } })
  await cluster.create('p', { priorityClassName: 'high', requests: { cpu: '1' } })
  return cluster
}

test.each(['a', 'b'])('an extender restricts preemption to node %s', async (name) => {
  const preempt = ({ NodeNameToVictims }) => ({
    NodeNameToMetaVictims: { [name]: { Pods: [{ UID: NodeNameToVictims[name].Pods[0].metadata.uid }] } },
  })
  const { until, get } = await full({}, { preempt })
  await until(async () => expect((await get(`on-${name}`)).metadata.deletionTimestamp).toBeDefined())
  expect((await get(name === 'a' ? 'on-b' : 'on-a')).metadata.deletionTimestamp).toBeUndefined()
})

test.each([
  [{}, 'preemption: no candidate node for preemption'],
  [{ a: { Pods: [] } }, 'preemption: expected at least one victim pod on node "a"'],
  [{ a: { Pods: [{ UID: 'x' }] } }, 'but the pod is not found on that node'],
])('the victims %j preempt nothing', async (victims, message) => {
  const { rejected, calls } = await full({ nodeCacheCapable: true }, { preempt: () => ({ NodeNameToMetaVictims: victims }) })
  await rejected('p', 'Unschedulable', message)
  const proposed = { Pods: [{ UID: expect.any(String) }], NumPDBViolations: 0 }
  expect(calls.preempt[0]).toMatchObject({ NodeNameToVictims: null, NodeNameToMetaVictims: { a: proposed, b: proposed } })
})

test('the other nodes are tried if an extender rejects the nominated one', async () => {
  const { client, create, boundTo, calls } = await start([filter], { filter: ({ NodeNames }) => ({ NodeNames: NodeNames.slice(1) }) })
  await create('p', { schedulingGates: [{ name: 'wait' }] })
  const pods = client.resource(resources.pods)
  await pods.patch('default', 'p', { type: 'merge', body: { status: { nominatedNodeName: 'a' } } }, { subresource: 'status' })
  await pods.patch('default', 'p', { type: 'merge', body: { spec: { schedulingGates: null } } })
  await boundTo('p', expect.any(String))
  expect(calls.filter).toMatchObject([{ NodeNames: ['a'] }, { NodeNames: { length: 2 } }])
})

const urlPrefix = 'http://extender.test'
const seat = { managedResources: [{ name: 'example.com/seat' }] }
test.each([
  [[{ urlPrefix, prioritizeVerb: 'score' }], 'extenders[0].weight: Invalid value: 0: must have a positive weight'],
  [[{ urlPrefix: 'extender.test:80', filterVerb: 'filter' }], 'must be an http or https URL'],
  [[{ httpTimeout: '-1s' }], 'must not be negative'],
  [[{ managedResources: [{ name: 'cpu' }] }], 'is an invalid extended resource name'],
  [[seat, seat], 'extenders[1].managedResources[0].name: Invalid value: "example.com/seat": duplicate'],
  [['a', 'b'].map((bindVerb) => ({ urlPrefix, bindVerb })), 'only one extender can implement bind'],
])('the extenders %j are invalid', (extenders, message) => {
  scheduler = undefined
  const document = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration', extenders }
  expect(() => schedulerConfigOf(document)).toThrow(message)
})
