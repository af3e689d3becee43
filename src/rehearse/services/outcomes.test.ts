import { expect, test } from 'vitest'
import { controlPlaneLabel, hostnameLabel, zoneLabel } from '../../api/well-known.js'
import { removeValues } from '../../copy/read/values.js'
import { rehearse } from '../rehearse.js'
import { app, budget, copyOf, disk, exportOf, mounting, node, play, service, spread } from '../testdata/clusters.js'

const having = (text: string) => expect.stringContaining(text)
const pinned = (zone: string) => ({ nodeSelector: { [zoneLabel]: zone } })
const byName = ({ workloads }) => Object.fromEntries(workloads.map((result) => [result.name, result]))

function writer(zone: string) {
  const set = app('writer', { kind: 'StatefulSet', ...pinned(zone) })
  set.metadata.name = `writer-${zone}`
  set.spec.template.metadata.labels.zone = zone
  return set
}

test('a service is measured against its need, and its callers are named', async () => {
  const { template } = app('report', { zone: 'a', restartPolicy: 'Never' }).spec
  const copy = copyOf([
    ...['a', 'b', 'c'].flatMap((zone) => [node(`${zone}1`), writer(zone)]),
    service('writer'),
    budget('writer', { maxUnavailable: 1 }),
    app('web', { replicas: 3, ...spread('web', { nodeTaintsPolicy: 'Honor' }) }),
    service('web', { type: 'LoadBalancer', externalTrafficPolicy: 'Local' }),
    app('shop', { ...pinned('c'), readinessGates: [{ conditionType: 'example.com/registered' }] }),
    app('short', pinned('c')),
    app('agent', { kind: 'DaemonSet', ...pinned('a') }),
    { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'report' }, spec: { template } },
  ])
  const calls = [
    { caller: { kind: 'Deployment', namespace: 'default', name: 'shop' }, service: 'default/writer' },
    { caller: { kind: 'Pod', namespace: 'default', name: 'writer-a-0' }, service: 'default/writer' },
  ]
  const options = { lose: ['zone=a,zone=b', 'zone=a'], needs: ['web=3', 'short=2'], runs: 1 }
  const { scenarios, assumptions } = await rehearse({ ...copy, calls }, options)
  const [twoZones, oneZone] = scenarios.map(byName)
  expect(oneZone).toMatchObject({
    'writer-a': { outcome: 'degraded', reason: having('2 of 3'), timeline: [{ ready: 1 }, { ready: 0 }], fix: undefined },
    web: {
      outcome: 'interrupted',
      interruptedSeconds: 370,
      reason: having('--needs'),
      fix: expect.stringMatching(/Run 5 .*matchLabelKeys/),
    },
    short: { outcome: 'down', reason: having('even before') },
    agent: { outcome: 'degraded', replicas: { needed: 0 } },
    report: { outcome: 'degraded' },
  })
  expect(twoZones['writer-c']).toMatchObject({
    outcome: 'down',
    reason: having('1 of 3 replicas ready, and needs 2 because PodDisruptionBudget default/writer'),
    replicas: { service: 'default/writer', total: 3, fewest: 1, remaining: 1, needed: 2, rule: 'majority-budget' },
    timeline: [{ ready: 1 }],
    callers: ['Deployment default/shop'],
  })
  expect([oneZone.shop.condition, twoZones.shop.condition]).toEqual([undefined, having('Service default/writer')])
  expect(scenarios[1].effects).toEqual([having('externalTrafficPolicy: Local, and loses its pods on a1.')])
  expect(assumptions).toContainEqual(having('readiness gates of Deployment default/shop'))
})

test("an operator's service gets the outcome that no operator can prevent", async () => {
  const members = (name: string, zones: string[]) =>
    zones.map((zone, at) => app(`${name}-${at}`, { kind: 'Pod', ...pinned(zone), containers: [{ name, image: name }] }))
  const copy = await exportOf([
    node('a1'),
    node('b1'),
    ...disk('zonal', 'a'),
    app('stored-0', { kind: 'Pod', ...mounting('zonal') }),
    ...members('apart', ['a', 'b']),
    ...members('etcd', ['a', 'a', 'b']),
  ])
  for (const { metadata } of copy.objects.filter(({ kind }) => kind === 'Pod')) {
    const [name] = metadata.name.split('-')
    metadata.ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Cluster', name, uid: name, controller: true }]
  }
  const { scenarios } = await rehearse(copy, { lose: ['zone=a', 'all'], drain: ['all'], runs: 1 })
  expect(Object.fromEntries(scenarios.map((each) => [each.name, byName(each)]))).toMatchObject({
    'lose zone=a': {
      stored: { outcome: 'down', reason: having('node affinity') },
      apart: { outcome: 'unknown', reason: having('1 of 2') },
      etcd: { outcome: 'interrupted', reason: having('1 of 3'), fix: having('three zones') },
    },
    'lose all': { apart: { outcome: 'down' } },
    'drain all': {
      stored: { outcome: 'interrupted', fix: having('must support a second replica') },
      apart: { outcome: 'unknown', replicas: { fewest: 1 } },
      etcd: { outcome: 'interrupted', replicas: { fewest: 1 } },
    },
  })
})

test('missing Nodes do not hide an interruption', async () => {
  const copy = await exportOf([node('a1'), node('b1'), node('c1'), app('web', pinned('a')), app('other', pinned('b'))])
  const objects = copy.objects.filter(({ metadata }) => metadata.name !== 'b1')
  const { of } = await play({ ...copy, objects }, { lose: ['zone=a'] })
  expect(of.web).toMatchObject({ outcome: 'interrupted', reason: having('lacks some Nodes') })
})

test('a shared Service and budget hide neither a primary nor the only pods with the port', async () => {
  const member = (name, set, zone, ports?) => {
    const object = app(name, { ...pinned(zone), containers: [{ name, image: set, ports }] })
    object.spec.template.metadata.labels.set = set
    return object
  }
  const shared = (set, spec) => [
    service(set, { selector: { set }, ...spec }),
    budget(set, { selector: { matchLabels: { set } }, minAvailable: 1 }),
  ]
  const database = [member('primary', 'db', 'a'), member('read', 'db', 'b'), service('primary'), ...shared('db', { clusterIP: 'None' })]
  const site = [member('web', 'site', 'a', [{ name: 'http', containerPort: 80 }]), member('worker', 'site', 'b')]
  const cluster = [node('a1'), node('b1'), ...database, ...site, ...shared('site', { ports: [{ port: 80, targetPort: 'http' }] })]
  expect((await play(cluster, { lose: ['zone=a'] })).of).toMatchObject({ primary: { outcome: 'down' }, web: { outcome: 'down' } })
})

test("an upgrade fails for an operator's local volumes, forced removals and rejected pods, and for a single control plane node", async () => {
  const local = ['a', 'b'].flatMap((zone) => {
    const [volume, claim] = disk(zone, zone)
    volume.spec.nodeAffinity.required.nodeSelectorTerms = [
      { matchExpressions: [{ key: hostnameLabel, operator: 'In', values: [`${zone}1`] }] },
    ]
    return [volume, claim, app(`local-${zone}`, { kind: 'Pod', ...mounting(zone) })]
  })
  const copy = await exportOf([
    node('a1'),
    node('b1'),
    node('c1', { [controlPlaneLabel]: '' }),
    ...local,
    ...['a', 'b'].map((zone) => app(`rejected-${zone}`, { kind: 'Pod', namespace: 'strict', ...pinned(zone) })),
    ...[1, 2].map((at) => app(`forced-${at}`, { kind: 'Pod', namespace: 'held', ...pinned('a') })),
    { ...budget('forced', { selector: {}, minAvailable: 2 }), metadata: { name: 'forced', namespace: 'held' } },
  ])
  for (const { kind, metadata } of copy.objects) {
    const [name] = metadata.name.split('-')
    if (kind === 'Pod') metadata.ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Cluster', name, uid: name, controller: true }]
    if (name === 'strict') metadata.labels['pod-security.kubernetes.io/enforce'] = 'restricted'
  }
  expect(await play(copy, { upgrade: ['all'], provider: 'gke' })).toMatchObject({
    controlPlane: { outcome: 'interrupted' },
    of: { local: { outcome: 'down' }, forced: { outcome: 'interrupted' }, rejected: { outcome: 'down', reason: having('PodSecurity') } },
  })
  const { effects } = await play({ ...copy, manifests: [service('local-a')] }, { lose: ['zone=a'] })
  expect(effects).toEqual([having('Service default/local-a loses all of its endpoints')])
})

test('peers that lose their majority fail only on evidence', async () => {
  const peers = (name: string, args = []) =>
    app(name, { kind: 'StatefulSet', replicas: 4, containers: [{ name, image: name, args }], ...spread(name) })
  const sets = [peers('minio'), peers('memcached'), peers('declared'), peers('ledger', ['--raft-peers=ledger-0,ledger-1'])]
  const { of } = await play([node('a1'), node('b1'), ...sets.map(removeValues)], { lose: ['zone=a'], needs: ['declared=3'] })
  expect(of).toMatchObject({
    minio: { outcome: 'down', reason: having('2 of 4 replicas ready, and needs 3 because MinIO') },
    ledger: { outcome: 'down', reason: having('its settings') },
    declared: { outcome: 'down' },
    memcached: {
      outcome: 'degraded',
      replicas: { total: 4, fewest: 2, needed: 1, rule: 'peers' },
      reason: expect.stringMatching(/need is unknown.*quorate.dev\/needs-replicas: "3"/),
    },
  })
})

test('an unknown need matters only between none and a majority of the replicas', async () => {
  const peers = (name: string, options) => app(name, { kind: 'StatefulSet', replicas: 3, ...options })
  const cluster = [node('a1'), node('b1'), node('c1'), peers('apart', spread('apart')), peers('together', pinned('a'))]
  expect((await play(cluster, { lose: ['zone=a'] })).of).toMatchObject({
    apart: { outcome: 'degraded', reason: having('2 of 3 replicas ready, and needs at least one') },
    together: { outcome: 'down', reason: having('0 of 3 replicas ready, and needs at least one') },
  })
})

test('peers with an unknown need get no patch that is unsafe for a quorum', async () => {
  const sets = [3, 2].map((replicas) => app(`of-${replicas}`, { kind: 'StatefulSet', replicas, zone: 'a' }))
  const { fixes } = await rehearse(await exportOf([node('a1'), node('b1'), ...sets]), { lose: ['zone=a'], runs: 1, provesFixes: true })
  expect(fixes.flatMap(({ patches }) => patches.map(({ metadata }) => metadata.name))).toEqual(['of-2'])
})
