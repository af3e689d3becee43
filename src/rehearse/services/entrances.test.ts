import { describe, expect, it } from 'vitest'
import { zoneLabel } from '../../api/well-known.js'
import { Inventory } from '../inventory.js'
import { budget, node, service } from '../testdata/clusters.js'
import { scenario, workload } from '../testdata/results.js'
import { withEntranceOutages } from './entrance-outages.js'
import { entrancesOf } from './entrances.js'

const podName = 'statefulset.kubernetes.io/pod-name'
const excluded = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
const nodes = ['a1', 'b1', 'c1'].map((name, at) => ({
  ...node(name, name === 'c1' ? excluded : {}),
  status: { addresses: [{ address: name }, { address: `192.0.2.${at + 1}` }] },
}))

/** Returns a controller and its pods, which are named NAME-0, NAME-1 and so on. The first one has the label "role". */
function running(name, { kind = 'StatefulSet', on = ['a1', 'b1', 'c1'], unready = [], image = 'main', labels = {} } = {}) {
  const template = { metadata: { labels: { 'k8s-app': name, ...labels } }, spec: { containers: [{ name: 'main', image }] } }
  const owner = { apiVersion: kind === 'Job' ? 'batch/v1' : 'apps/v1', kind, name, uid: name, controller: true }
  const pods = on.map((nodeName, at) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace: 'default',
      name: `${name}-${at}`,
      ownerReferences: [owner],
      labels: { ...template.metadata.labels, [podName]: `${name}-${at}`, role: at === 0 ? 'primary' : 'standby' },
    },
    spec: { ...template.spec, nodeName },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: unready.includes(at) ? 'False' : 'True' }] },
  }))
  const metadata = { namespace: 'default', name, uid: name }
  return [{ apiVersion: owner.apiVersion, kind, metadata, spec: { replicas: on.length, template } }, ...pods]
}

const startOf = (objects, services) => ({ inventory: new Inventory([...nodes, ...objects]), services })
const pinned = (name, at, spec) => service(name, { selector: { [podName]: `db-${at}` }, ...spec })
const addresses = (spec) => [0, 1, 2].map((at) => pinned(`db-${at + 9}`, at, spec))
const alias = (name, externalName) => service(name, { type: 'ExternalName', selector: undefined, externalName })
const owned = (object) => ({ ...object, metadata: { ...object.metadata, ownerReferences: [{ kind: 'Database' }] } })
const headless = service('db', { clusterIP: 'None' })

/** Describes each entrance as its Service, its nodes or pods, and whether it can move to other pods. */
function entrances(objects, services, calls = []) {
  return entrancesOf(startOf(objects, services), calls).map(({ key, pods, nodes: through, outage }) =>
    [key.replace('default/', ''), ...(through ?? pods.map(({ metadata }) => metadata.name)), ...(outage ? [] : ['moves'])].join(' '),
  )
}

describe('the selector of a Service', () => {
  it.each([
    ['leads to the ready pods', { unready: [1] }, [service('db')], ['db db-0 db-2']],
    ['leads nowhere without a ready pod', { unready: [0, 1, 2] }, [service('db')], []],
    ['is no entrance if it is headless', {}, [headless], []],
    ['is one if it is headless and names a pod', {}, [pinned('first', 0, { clusterIP: 'None' })], ['first db-0']],
    ['is none for a DaemonSet', { kind: 'DaemonSet' }, [service('db')], []],
    ['moves if the template lacks a label', {}, [service('db', { selector: { 'k8s-app': 'db', role: 'primary' } })], ['db db-0 moves']],
    ['moves if an operator owns it', {}, [owned(service('db'))], ['db db-0 db-1 db-2 moves']],
    ['moves among voters', { image: 'etcd' }, [service('db')], ['db db-0 db-1 db-2 moves']],
    [
      'moves between zones',
      { on: ['a1'], labels: { [zoneLabel]: 'a' } },
      [service('db', { selector: { [zoneLabel]: 'a' } })],
      ['db db-0 moves'],
    ],
  ])('%s', (_, options, services, expected) => {
    expect(entrances(running('db', options), services)).toEqual(expected)
  })

  it('is no entrance if it selects two workloads', () => {
    expect(entrances([...running('db'), ...running('web')], [service('all', { selector: { role: 'primary' } })])).toEqual([])
  })

  it('moves if the controller of its pods is not in the copy', () => {
    expect(entrances(running('db', { on: ['a1'] }).slice(1), [service('db')])).toEqual(['db db-0 moves'])
  })

  it.each([
    [[service('db')], 'selects only the pods db-0 and db-1, and has no endpoint without them', 'Run several pods'],
    [[pinned('db', 1)], 'selects only the pod db-1, and has no endpoint without it', 'select all replicas'],
  ])('is explained: %#', (services, reason, fix) => {
    const [{ outage }] = entrancesOf(startOf(running('db', { on: ['a1', 'b1'] }), services), [])
    expect(outage).toEqual({ reason: expect.stringContaining(reason), fix: expect.stringContaining(fix) })
  })
})

describe('a Service for each pod', () => {
  const each = ['db-9 db-0', 'db-10 db-1', 'db-11 db-2']
  const shared = service('shared', { selector: { role: 'standby' } })

  it.each([
    ['clients have no other way', {}, [...addresses(), headless], each],
    ['the other way leads to one pod', {}, [...addresses(), pinned('first', 0)], [...each, 'first db-0']],
    ['the other way leads to another workload', {}, [...addresses(), service('web')], [...each, 'web web-0 web-1 web-2']],
    ['the other way leads to two workloads', {}, [...addresses(), shared], each],
    ['one pod has none', {}, addresses({ clusterIP: 'None' }).slice(1), each.slice(1)],
    ['the other way leads to all pods', {}, [...addresses(), service('db')], ['db db-0 db-1 db-2']],
    ['the pods vote', { image: 'etcd' }, addresses(), []],
    ['it is headless', {}, addresses({ clusterIP: 'None' }), []],
    ['it has unready addresses', {}, addresses({ publishNotReadyAddresses: true }), []],
  ])('if %s', (_, options, services, expected) => {
    expect(entrances([...running('db', options), ...running('web')], services)).toEqual(expected)
  })
})

it.each([
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Local' }, ['a1', 'b1', 'c1'], ['db db-0 db-1']],
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Local' }, ['a1', 'b1'], []],
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Local' }, ['c1'], []],
  [{ type: 'LoadBalancer', externalTrafficPolicy: 'Local' }, ['missing', 'c1'], ['db db-0']],
  [{ type: 'LoadBalancer' }, ['a1', 'c1'], []],
  [{ type: 'NodePort', externalTrafficPolicy: 'Local' }, ['a1', 'c1'], []],
  [{ externalIPs: ['192.0.2.2', '192.0.2.3'] }, ['a1'], ['db b1 c1']],
  [{ externalIPs: ['192.0.2.2', '192.0.2.100'] }, ['a1'], []],
  [{ externalIPs: ['192.0.2.2'], type: 'LoadBalancer' }, ['a1'], []],
])('a Service with %j and pods on %j has the additional entrances %j', (spec, on, expected) => {
  expect(entrances(running('db', { on }), [service('db', spec)]).slice(1)).toEqual(expected)
})

describe('an ExternalName Service', () => {
  const first = alias('first', 'db-0.db.default.svc.cluster.local')

  it.each([
    ['names a pod', {}, [first], ['first db-0']],
    ['names a pod that is not ready', { unready: [0] }, [first], []],
    ['has an owner', {}, [owned(first)], []],
    ['names a pod in another namespace', {}, [alias('first', 'db-0.db.other.svc.cluster.local')], []],
    ['names a longer host', {}, [alias('first', 'www.db-0.db.default.svc.example')], []],
    ['names a whole Service', {}, [alias('first', 'db.default.svc.cluster.local')], []],
    ['has a twin for another pod', {}, [0, 1].map((at) => alias(`member-${at + 9}`, `db-${at}.db.default.svc.cluster.local`)), []],
    ['has a neighbor of another name', {}, [first, alias('second', 'db-1.db.default.svc.cluster.local')], ['first db-0', 'second db-1']],
  ])('that %s', (_, options, aliases, expected) => {
    expect(
      entrances([...running('web'), ...running('db', options)], [service('web', { clusterIP: 'None' }), headless, ...aliases]),
    ).toEqual(expected)
  })
})

it.each([
  ['Deployment', 'web', ['db-1'], ['db db-1']],
  ['Deployment', 'web', ['db-1', 'db-0'], []],
  ['Deployment', 'web', ['db-2'], []],
  ['Deployment', 'web', ['db-7'], []],
  ['Deployment', 'web', undefined, []],
  ['Deployment', 'stopped', ['db-1'], []],
  ['Job', 'task', ['db-1'], []],
  ['StatefulSet', 'db', ['db-1'], []],
])('the %s %s that names the pods %j has the entrances %j', (kind, name, hostnames, expected) => {
  const objects = [...running('db', { unready: [2] }), ...running('web', { kind: 'Deployment' }), ...running('task', { kind: 'Job' })]
  const calls = ['default/db', 'default/missing'].map((key) => ({ caller: { kind, namespace: 'default', name }, service: key, hostnames }))
  expect(entrances(objects, [headless], calls)).toEqual(expected)
})

describe('the outcome of a workload', () => {
  const guard = { ...budget('db', { minAvailable: 1 }), metadata: { namespace: 'default', name: 'db' } }
  const recovers = [3, 2, 3].map((ready, seconds) => ({ seconds, ready }))

  function played(name, { objects = running('db'), services = [pinned('first', 0)], result = {}, ...fields }) {
    const results = [
      workload('web', 'degraded', { namespace: 'default' }),
      workload('db', 'degraded', { kind: 'StatefulSet', namespace: 'default', timeline: recovers, ...result }),
    ]
    return withEntranceOutages([scenario(name, results, { effects: ['Earlier.'], ...fields })], startOf(objects, services), [])[0]
  }

  const together = { objects: running('db', { on: ['a1', 'a1'] }), services: [service('db')] }
  const apart = { objects: running('db', { on: ['a1', 'b1'] }), services: [service('db')] }
  const byAddress = { services: [service('db', { externalIPs: ['192.0.2.1', '192.0.2.2'] })], result: { outcome: 'unaffected' } }

  it.each([
    ['lose', 'its pod is replaced', {}, 'interrupted'],
    ['lose', 'its pod is not replaced', { result: { timeline: recovers.slice(0, 2) } }, 'down'],
    ['lose', 'its pod is elsewhere', { nodes: ['b1'] }, 'degraded'],
    ['lose', 'no pod stopped', { result: { outcome: 'unaffected' } }, 'unaffected'],
    ['lose', 'its outcome was unknown', { result: { outcome: 'unknown', timeline: undefined } }, 'interrupted'],
    ['lose', 'it has an outage already', { result: { outcome: 'down' } }, 'down'],
    ['lose', 'one of two pods remains', apart, 'degraded'],
    ['lose', 'both pods are lost', { ...apart, nodes: ['a1', 'b1'] }, 'interrupted'],
    ['lose', 'all of its addresses are lost', { ...byAddress, nodes: ['a1', 'b1'] }, 'down'],
    ['lose', 'one of its addresses is lost', byAddress, 'unaffected'],
    ['drain', 'its addresses are drained', { ...byAddress, nodes: ['a1', 'b1'] }, 'unaffected'],
    ['drain', 'its pod is not replaced', { result: { timeline: recovers.slice(0, 2) } }, 'interrupted'],
    ['drain', 'its pod has a budget', { objects: [...running('db'), guard] }, 'interrupted'],
    ['drain', 'its pod blocks', { blockers: [{ pod: 'default/db-1' }, { pod: 'default/db-0' }] }, 'degraded'],
    ['drain', 'another pod blocks', { blockers: [{ pod: 'default/db-1' }] }, 'interrupted'],
    ['drain', 'its pods share a node', together, 'interrupted'],
    ['drain', 'one of them blocks', { ...together, blockers: [{ pod: 'default/db-1' }] }, 'degraded'],
    ['drain', 'they have a budget', { ...together, objects: [...together.objects, guard] }, 'degraded'],
    ['drain', 'its pods are on two nodes', { ...apart, nodes: ['a1', 'b1'] }, 'degraded'],
  ])('in a %s, if %s', (type, _, fields, outcome) => {
    const { workloads, effects } = played(type, fields)
    expect(Object.fromEntries(workloads.map((each) => [each.name, each.outcome]))).toEqual({ web: 'degraded', db: outcome })
    expect(effects).toEqual(['Earlier.'])
  })

  it('comes first, and counts the pods of the entrance', () => {
    expect(played('lose', { ...together, result: { fixType: 'redundancy' } }).workloads[0]).toMatchObject({
      name: 'db',
      fixType: undefined,
      replicas: { service: 'default/db', total: 2, fewest: 0, remaining: 2, needed: 1, rule: 'any-replica' },
    })
  })

  it.each([
    ['degraded', [], 2],
    ['down', [], 1],
    ['degraded', [pinned('first', 0)], 1],
  ])('%s with %j gets a note about an entrance that moves only without an outage', (outcome, more, count) => {
    expect(played('lose', { services: [owned(pinned('primary', 0)), ...more], result: { outcome } }).effects).toHaveLength(count)
  })
})
