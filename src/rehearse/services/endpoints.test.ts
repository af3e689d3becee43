import { describe, expect, it } from 'vitest'
import { hostnameLabel, zoneLabel } from '../../api/well-known.js'
import { readFileCopy } from '../../copy/read/files.js'
import { fileWith } from '../../copy/read/testdata/files.js'
import { rehearse } from '../rehearse.js'
import { apart, app, copyOf, exportOf, node, play, service, sharedBudget, slow, spread } from '../testdata/clusters.js'

const nodes = ['a1', 'b1', 'c1'].map((name) => node(name))
const loss = { lose: ['zone=a'] }

/** Returns one workload in each zone, all with the label "tier", and a budget for all. */
function trio(options = () => ({})) {
  const names = ['part-a', 'part-b', 'part-c']
  const workloads = names.map((name) => {
    const workload = app(name, { zone: name.at(-1), containers: [{ name: 'main', image: 'part' }], ...options(name) })
    workload.spec.template.metadata.labels = { 'k8s-app': name, tier: 'parts', zone: name.at(-1) }
    return workload
  })
  return [...nodes, ...workloads, sharedBudget(names, { maxUnavailable: 1 })]
}

const shared = (spec) => service('parts', { selector: { tier: 'parts' }, ...spec })
const own = (spec = () => ({})) => ['part-a', 'part-b', 'part-c'].map((name) => service(name, spec(name)))
const listening = (portOf) => (name) => ({ containers: [{ name: 'main', image: 'part', ports: portOf(name) }] })
const twoPorts = listening((name) => [name === 'part-a' ? { name: 'admin', containerPort: 81 } : { name: 'http', containerPort: 80 }])
const ports = (...targets) => ({ ports: targets.map((targetPort, at) => ({ name: `p${at}`, port: 1 + at, targetPort })) })

describe('workloads under one budget', () => {
  it.each([
    ['have a Service each', [...trio(), ...own()]],
    ['have a headless Service each', [...trio(), ...own(() => ({ clusterIP: 'None' }))]],
    ['have a Service each, and a shared one', [...trio(), ...own(), shared()]],
    ['serve different named ports', [...trio(twoPorts), shared(ports('http', 'admin'))]],
    ['serve different numbered ports', [...trio(twoPorts), shared(ports(80, 81))]],
  ])('do not stand in for each other if they %s', async (_, manifests) => {
    expect((await play(manifests, loss)).of['part-a'].outcome).toBe('interrupted')
  })

  it.each([
    ['have no Service', trio()],
    ['share a Service', [...trio(), shared()]],
    [
      'share a port that only some declare',
      [...trio(listening((name) => (name === 'part-a' ? [{ containerPort: 80 }] : []))), shared(ports(80))],
    ],
    [
      'share a named port',
      [...trio(listening((name) => [{ name: 'http', containerPort: name === 'part-a' ? 81 : 80 }])), shared(ports('http'))],
    ],
    ['share a Service, and have a headless one each', [...trio(), shared(), ...own(() => ({ clusterIP: 'None' }))]],
    [
      'share a Service, and have one for each zone',
      [...trio(), shared(), ...own((name) => ({ selector: { tier: 'parts', zone: name.at(-1) } }))],
    ],
  ])('stand in for each other if they %s', async (_, manifests) => {
    expect((await play(manifests, loss)).of['part-a']).toMatchObject({ outcome: 'degraded', replicas: { needed: 1, fewest: 2 } })
  })
})

describe('a Service for one pod of a StatefulSet', () => {
  const term = { topologyKey: hostnameLabel, labelSelector: { matchLabels: { 'k8s-app': 'db' } } }
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
  const db = [...nodes, app('db', { kind: 'StatefulSet', replicas: 3, affinity }), sharedBudget(['db'], { minAvailable: 1 })]
  const pinned = (name, at, spec) => service(name, { selector: { 'statefulset.kubernetes.io/pod-name': `db-${at}` }, ...spec })
  const addresses = (spec) => [0, 1, 2].map((at) => pinned(`db-${at}`, at, spec))

  it.each([
    [loss, 'down'],
    [{ drain: ['all'] }, 'interrupted'],
  ])('has an outage in %j', async (options, outcome) => {
    expect((await play([...db, service('db'), ...addresses(), pinned('primary', 0)], options)).of.db).toMatchObject({
      outcome,
      replicas: { service: 'default/primary', total: 1, fewest: 0, remaining: outcome === 'down' ? 0 : 1, rule: 'any-replica' },
      reason: 'Service default/primary selects only the pod db-0, and has no endpoint without it.',
    })
  })

  const alias = (name, at) =>
    service(name, { type: 'ExternalName', selector: undefined, externalName: `db-${at}.db.default.svc.cluster.local` })

  it.each([
    [[alias('database', 0)], 'down'],
    [[alias('database', 1)], 'degraded'],
    [[0, 1, 2].map((at) => alias(`member-${at}`, at)), 'degraded'],
  ])('can be an ExternalName Service: %#', async (aliases, outcome) => {
    expect((await play([...db, service('db', { clusterIP: 'None' }), ...aliases], loss)).of.db.outcome).toBe(outcome)
  })

  it('has none while a budget keeps its pod, and does not replace the reason of a full outage', async () => {
    const guarded = [...db.slice(0, -1), sharedBudget(['db'], { minAvailable: 3 }), pinned('primary', 0)]
    expect((await play(guarded, { drain: ['all'] })).of.db.outcome).toBe('unaffected')
    expect((await play(guarded, { lose: ['all'] })).of.db.reason).toMatch(/^All of its replicas/)
  })

  it('has none if it selects a label that the application moves', async () => {
    const exported = await exportOf(db)
    const first = exported.objects.find(({ metadata }) => metadata.name === 'db-0')
    first.metadata.labels.role = 'primary'
    const changes = [service('primary', { selector: { role: 'primary' } })]
    expect((await play(exported, { changes, lose: [`node=${first.spec.nodeName}`] })).of.db.outcome).toBe('degraded')
  })

  it('has none if another pod is lost, or if an operator owns it', async () => {
    const owned = pinned('primary', 0)
    owned.metadata.ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: '1' }]
    expect((await play([...db, pinned('primary', 1)], loss)).of.db.outcome).toBe('degraded')
    const exported = await exportOf(db)
    const [first] = exported.objects.filter(({ metadata }) => metadata.name === 'db-0')
    const result = await play(
      { ...exported, objects: [...exported.objects, { ...owned, metadata: { ...owned.metadata, uid: '2' } }] },
      {
        lose: [`node=${first.spec.nodeName}`],
      },
    )
    expect([result.of.db.outcome, result.effects]).toEqual(['degraded', [expect.stringContaining('default/primary loses all')]])
  })

  it.each([
    ['another Service has all pods', [service('db'), ...addresses()], 'degraded'],
    ['it publishes unready addresses', addresses({ publishNotReadyAddresses: true }), 'degraded'],
    ['it is headless', addresses({ clusterIP: 'None' }), 'degraded'],
    ['clients have no other way', [service('db', { clusterIP: 'None' }), ...addresses()], 'down'],
  ])('that every pod has depends on whether %s', async (_, services, outcome) => {
    const { of, effects } = await play([...db, ...services], loss)
    expect([of.db.outcome, effects]).toEqual([outcome, []])
  })

  it.each([
    ['Deployment', ['db-0.db'], 'down'],
    ['Deployment', ['db-1.db'], 'degraded'],
    ['Deployment', ['db-0.db', 'db-1.db'], 'degraded'],
    ['Deployment', ['db-0.db', 'db'], 'degraded'],
    ['Job', ['db-0.db'], 'degraded'],
    ['StatefulSet', ['db-0.db'], 'degraded'],
  ])('is implied by a %s that calls %j', async (kind, hosts, outcome) => {
    const containers = [{ name: 'main', image: 'main', env: hosts.map((value, at) => ({ name: `DB${at}_HOST`, value })) }]
    const { spec } = app('web', { containers, zone: 'b', restartPolicy: 'Never' })
    const caller = {
      Deployment: [app('web', { containers, zone: 'b' })],
      Job: [{ apiVersion: 'batch/v1', kind, metadata: { name: 'web' }, spec: { template: spec.template } }],
      StatefulSet: [],
    }[kind]
    const members = app('db', { kind: 'StatefulSet', replicas: 3, affinity, ...(kind === 'StatefulSet' && { containers }) })
    const copy = await readFileCopy([fileWith([...nodes, members, service('db', { clusterIP: 'None' }), ...caller])])
    expect((await play(copy, loss)).of.db.outcome).toBe(outcome)
  })
})

describe("the budget of an operator's primary", () => {
  async function database(roles) {
    const pods = roles.map((role, at) => {
      const pod = app(`db-${at}`, { kind: 'Pod', nodeName: `${'abc'[at]}1` })
      return { ...pod, metadata: { ...pod.metadata, labels: { 'k8s-app': role } } }
    })
    const exported = await exportOf([
      ...nodes,
      ...pods,
      sharedBudget(['primary'], { minAvailable: roles.filter((role) => role === 'primary').length }),
    ])
    const owner = { apiVersion: 'example.com/v1', kind: 'Database', name: 'db', uid: '1', controller: true }
    for (const object of exported.objects) if (object.kind === 'Pod') object.metadata.ownerReferences = [owner]
    return exported
  }

  it.each([
    [['primary', 'standby', 'standby'], false],
    [['primary'], true],
    [['primary', 'primary', 'standby'], true],
  ])('with the pods %j blocks the drain: %s', async (roles, isBlocked) => {
    expect((await play(await database(roles), { drain: ['node=a1'] })).blockers.length > 0).toBe(isBlocked)
  })
})

describe('a canary without a shared budget', () => {
  function release(name, zone, { image = 'web:1', ports = [{ containerPort: 80 }], ...more } = {}) {
    const workload = app(name, { zone, containers: [{ name: 'main', image, ports }], ...more })
    workload.spec.template.metadata.labels = { 'k8s-app': name, tier: 'parts' }
    return workload
  }

  it.each([
    [{ image: 'web:2' }, {}, 'degraded'],
    [{ image: 'worker:1' }, {}, 'interrupted'],
    [{ ports: [] }, {}, 'interrupted'],
    [{ volumes: [{ name: 'data', hostPath: { path: '/data' } }] }, {}, 'interrupted'],
    [{}, { clusterIP: 'None' }, 'interrupted'],
  ])('with %j behind a Service with %j is %s', async (canary, spec, outcome) => {
    const manifests = [...nodes, release('stable', 'b'), release('canary', 'a', canary), shared(spec)]
    expect((await play(manifests, loss)).of.canary.outcome).toBe(outcome)
  })

  it('starts together with its stable release', async () => {
    const { scenarios } = await rehearse(copyOf([...nodes, release('stable', 'b'), release('canary'), shared()]), { runs: 1 })
    expect(scenarios[0].workloads.map(({ replicas }) => replicas)).toMatchObject([{ fewest: 0 }, { fewest: 0 }])
  })
})

describe('a Service for one revision', () => {
  async function rollout(...more) {
    const revision = (name, zone) => app(name, { kind: 'ReplicaSet', replicas: 2, nodeSelector: zone && { [zoneLabel]: zone } })
    const exported = await exportOf([...nodes, node('a2'), revision('blue'), revision('green', 'b'), ...more])
    const owner = { apiVersion: 'example.com/v1', kind: 'Rollout', name: 'web', uid: '1', controller: true }
    for (const { kind, metadata } of exported.objects) if (kind === 'ReplicaSet') metadata.ownerReferences = [owner]
    return [exported, exported.objects.find(({ metadata }) => metadata.name.startsWith('blue-')).spec.nodeName]
  }

  it.each([
    ['lose', [], 'interrupted'],
    ['drain', [], 'interrupted'],
    ['drain', [sharedBudget(['blue'], { minAvailable: 1 })], 'degraded'],
  ])('in a %s of its node, with the budgets %j, is %s', async (type, budgets, outcome) => {
    const [exported, name] = await rollout(...budgets)
    expect((await play(exported, { [type]: [`node=${name}`], changes: [service('blue')] })).of.web.outcome).toBe(outcome)
  })
})

it.each([
  ['Local', 'LoadBalancer', 'interrupted'],
  ['Cluster', 'LoadBalancer', 'degraded'],
  ['Local', 'NodePort', 'degraded'],
])('counts no pod on an excluded node for the policy %s of a %s', async (externalTrafficPolicy, type, outcome) => {
  const excluded = ['b1', 'b2'].map((name) => node(name, { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }))
  const manifests = [node('a1'), ...excluded, app('web', { replicas: 2, ...apart('web') }), service('web', { type, externalTrafficPolicy })]
  expect((await play(manifests, loss)).of.web.outcome).toBe(outcome)
})

it.each([
  [{ externalIPs: ['192.0.2.1'] }, loss, 'down'],
  [{ externalIPs: ['192.0.2.1'] }, { drain: ['zone=a'] }, 'unaffected'],
  [{ externalIPs: ['192.0.2.1'], type: 'LoadBalancer' }, loss, 'unaffected'],
  [{ externalIPs: ['192.0.2.1', '192.0.2.2'] }, loss, 'unaffected'],
  [{ externalIPs: ['192.0.2.1', '192.0.2.100'] }, loss, 'unaffected'],
  [{}, loss, 'unaffected'],
])('needs the nodes that have the addresses of a Service with %j in %j', async (spec, scenario, outcome) => {
  const addressed = nodes.map((each, at) => ({
    ...each,
    status: { ...each.status, addresses: [{ type: 'InternalIP', address: `192.0.2.${at + 1}` }] },
  }))
  const manifests = [...addressed, app('web', { nodeSelector: { [zoneLabel]: 'c' } }), service('web', spec)]
  expect((await play(manifests, scenario)).of.web.outcome).toBe(outcome)
})

describe('a Job', () => {
  const { template } = app('task', { restartPolicy: 'OnFailure' }).spec
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'task' }, spec: { template } }

  it.each([
    [[], 'degraded'],
    [[service('task', { clusterIP: 'None' })], 'degraded'],
    [[service('task')], 'interrupted'],
  ])('with the Services %j is %s', async (services, outcome) => {
    expect((await play([...nodes, job, ...services], loss)).of.task.outcome).toBe(outcome)
  })

  it('does not carry its back-off into the next run', async () => {
    expect((await play([...nodes, job], { drain: ['all'], runs: 10 })).of.task.outcome).toBe('degraded')
  })
})

describe('a DaemonSet on one node', () => {
  const daemon = (more) => app('agent', { kind: 'DaemonSet', nodeSelector: { [zoneLabel]: 'a' }, ...more })
  const onHost = { containers: [{ name: 'main', image: 'main', ports: [{ containerPort: 80, hostPort: 80 }] }] }

  it.each([
    [[daemon()], 'degraded', 'unaffected'],
    [[daemon(), service('agent', { internalTrafficPolicy: 'Local' })], 'degraded', 'unaffected'],
    [[daemon(), service('agent', { clusterIP: 'None' })], 'degraded', 'unaffected'],
    [[daemon(), service('agent')], 'down', 'interrupted'],
    [[daemon(onHost)], 'down', 'interrupted'],
    [
      [daemon({ containers: [{ name: 'main', image: 'main', ports: [{ name: 'metrics', containerPort: 80, hostPort: 80 }] }] })],
      'degraded',
      'unaffected',
    ],
    [[daemon(), service('agent', { ports: [{ name: 'http-metrics', port: 80 }] })], 'degraded', 'unaffected'],
    [[daemon({ containers: [{ name: 'main', image: 'gpu-exporter' }] }), service('agent')], 'degraded', 'unaffected'],
  ])('has an outage only if other nodes can reach it: %#', async (manifests, ...outcomes) => {
    const scenarios = [loss, { upgrade: ['all'], provider: 'openshift' }]
    const results = await Promise.all(scenarios.map((options) => play([...nodes, ...manifests], options)))
    expect(results.map(({ of }) => of.agent.outcome)).toEqual(outcomes)
  })

  it.each([
    [[], { provider: 'kubeadm' }, 'unaffected'],
    [[], { provider: 'aks' }, 'unaffected'],
    [[], { provider: 'aks', maxSurge: '0', maxUnavailable: '1' }, 'interrupted'],
    [[], { provider: 'openshift', upgrade: ['zone=b'] }, 'unaffected'],
    [[node('a2')], { provider: 'openshift' }, 'unaffected'],
    [[node('a2')], { provider: 'openshift', maxUnavailable: '2' }, 'interrupted'],
  ])('stops only if an upgrade reboots all of its nodes together: %#', async (more, options, outcome) => {
    const { of } = await play([...nodes, ...more, daemon(), service('agent')], { upgrade: ['all'], ...options })
    expect(of.agent.outcome.replace('degraded', 'unaffected')).toBe(outcome)
  })
})

it.each([
  [-1, 'registry.k8s.io/pause:3.10', 'degraded'],
  [-1, 'busybox', 'degraded'],
  [-1, 'worker', 'interrupted'],
  [0, 'registry.k8s.io/pause:3.10', 'interrupted'],
])('takes a pod with the priority %d and the image %s for a placeholder only if both show it', async (value, image, outcome) => {
  const priority = { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'low' }, value }
  const spare = app('spare', { priorityClassName: 'low', containers: [{ name: 'main', image }] })
  expect((await play([...nodes, priority, spare], loss)).of.spare.outcome).toBe(outcome)
})

it.each([
  ['Deployment', 'Local', ['Deployment default/web (local traffic)']],
  ['Deployment', 'Cluster', []],
  ['DaemonSet', 'Local', []],
])('cannot tell where the clients of a %s with internalTrafficPolicy %s run', async (kind, internalTrafficPolicy, subjects) => {
  const { omissions } = await rehearse(copyOf([...nodes, app('web', { kind }), service('web', { internalTrafficPolicy })]), {
    ...loss,
    runs: 1,
  })
  expect(omissions.map(({ subject }) => subject)).toEqual(subjects)
})

it.each([
  [{}, ['Deployment default/web (local traffic)']],
  [{ nodeSelector: { [zoneLabel]: 'a' } }, []],
])('cannot tell whether a client with %j keeps its node-local server', async (placement, subjects) => {
  const proxy = app('proxy', { kind: 'DaemonSet', nodeSelector: { [zoneLabel]: 'a' } })
  const copy = copyOf([
    ...nodes,
    node('a2'),
    proxy,
    service('proxy', { internalTrafficPolicy: 'Local' }),
    app('web', placement),
    app('other'),
  ])
  const calls = [{ caller: { kind: 'Deployment', namespace: 'default', name: 'web' }, service: 'default/proxy' }]
  const { omissions } = await rehearse({ ...copy, calls }, { drain: ['all'], runs: 1 })
  expect(omissions.map(({ subject }) => subject)).toEqual(subjects)
})

it.each([
  [{ drain: ['all'] }, ['It assumes that new pods of Deployment default/bare serve at once, because they have no readiness probe.']],
  [loss, []],
])('names the servers without a readiness probe for %j', async (options, caveats) => {
  const manifests = [...nodes, app('bare'), service('bare'), app('probed', slow('probed', 1)), service('probed'), app('worker')]
  expect((await rehearse(copyOf(manifests), { ...options, runs: 1 })).passCaveats).toEqual(caveats)
})

it.each([
  ['etcd', { emptyDir: {} }, 1],
  ['etcd', { hostPath: { path: '/data' } }, 0],
  ['web', { emptyDir: {} }, 0],
])('names the voters that lose their data: %s with %j', async (name, volume, count) => {
  const set = app(name, { kind: 'StatefulSet', replicas: 3, volumes: [{ name: 'data', ...volume }], ...spread(name) })
  const { passCaveats } = await rehearse(copyOf([...nodes, set]), { ...loss, runs: 1 })
  expect(passCaveats.filter((each) => each.includes(`StatefulSet default/${name} rejoin`))).toHaveLength(count)
})

it.each([
  [3, 'down'],
  [6, 'degraded'],
])('knows whether a Redis Cluster of %d pods has a replica for each shard', async (replicas, outcome) => {
  const containers = [{ name: 'main', image: 'redis-cluster' }]
  expect(
    (await play([...nodes, app('cache', { kind: 'StatefulSet', replicas, containers, ...spread('cache') })], loss)).of.cache.outcome,
  ).toBe(outcome)
})
