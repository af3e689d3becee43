import { describe, expect, it } from 'vitest'
import { hostnameLabel, osLabel, zoneLabel } from '../../api/well-known.js'
import { withAssumedNodes } from '../../copy/assumed-nodes.js'
import { baselineOf } from '../baseline.js'
import { evaluate } from '../gate/evaluate.js'
import { rehearse } from '../rehearse.js'
import { reportText } from '../report/text.js'
import { apart, app, budget, copyOf, exportOf, mounting, node, play, service, sharedBudget, spread } from '../testdata/clusters.js'

const nodes = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2'].map((name) => node(name))
const zones = ['a', 'b', 'c']
const oneAtATime = (name) => budget(name, { maxUnavailable: 1 })
const honoring = (name, more) => spread(name, { nodeTaintsPolicy: 'Honor', ...more })
const textOf = (rehearsal) => reportText(evaluate(rehearsal, { failOn: 'interrupted' }), false).replace(/\s+/g, ' ')

function preferablyApart(name, topologyKey) {
  const podAffinityTerm = { topologyKey, labelSelector: { matchLabels: { 'k8s-app': name } } }
  return { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm }] } } }
}

function withClaims(set, more = {}) {
  const claim = { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } }
  return { ...set, spec: { ...set.spec, volumeClaimTemplates: [claim], ...more } }
}

async function placesOf(copy, changes = [], options = {}) {
  const { inventory } = (await baselineOf(Array.isArray(copy) ? copyOf(copy) : copy, changes, options)).start
  return Object.fromEntries(
    [...inventory.workloads.values()].map(({ name, pods }) => [name, pods.map(({ spec }) => spec.nodeName).toSorted()]),
  )
}

const countOf = (places) => [new Set(places).size, new Set(places.map((name) => name[0])).size]

describe('the replicas of a manifest', () => {
  it('start on as few nodes and in as few zones as their rules allow', async () => {
    const rules = {
      free: {},
      hosts: apart('hosts'),
      zonal: spread('zonal'),
      soft: spread('soft', { whenUnsatisfiable: 'ScheduleAnyway' }),
      shy: preferablyApart('shy', hostnameLabel),
      mistaken: spread('other'),
      loose: spread('loose', { maxSkew: 2 }),
      ordered: { kind: 'StatefulSet' },
    }
    const places = await placesOf([...nodes, ...Object.entries(rules).map(([name, rule]) => app(name, { replicas: 2, ...rule }))])
    expect(Object.fromEntries(Object.entries(places).map(([name, own]) => [name, countOf(own)]))).toEqual({
      free: [1, 1],
      hosts: [2, 1],
      zonal: [2, 2],
      soft: [2, 2],
      shy: [2, 1],
      mistaken: [1, 1],
      loose: [1, 1],
      ordered: [1, 1],
    })
  })

  it('start in the zone that has a node for each, and together with those under the same budget', async () => {
    const uneven = [node('a1'), node('b1'), node('c1'), node('c2')]
    expect(await placesOf([...uneven, app('web', { replicas: 2, ...apart('web') })])).toEqual({ web: ['c1', 'c2'] })
    const { one, two } = await placesOf([...nodes, app('one'), app('two'), sharedBudget(['one', 'two'], { maxUnavailable: 1 })])
    expect(one).toEqual(two)
  })

  it.each([
    [{ lose: ['zone=b'], drain: ['all'] }, /^b/],
    [{ drain: ['node=c2'] }, /^c2$/],
    [{ upgrade: ['node=a2'] }, /^a2$/],
  ])('start where %j hurts, unless they prefer another place', async (options, place) => {
    const { web, picky } = await placesOf([...nodes, app('web'), app('picky', { zone: 'a' })], [], options)
    expect([web[0], picky[0]]).toEqual([expect.stringMatching(place), expect.stringMatching(/^a/)])
  })

  it('leave room for the pods that need a certain node', async () => {
    const others = [app('agent', { kind: 'DaemonSet', cpu: '1' }), app('ring', { replicas: 3, cpu: '1', ...apart('ring') })]
    const places = await placesOf([...zones.map((zone) => node(`${zone}1`)), app('large', { replicas: 4, cpu: '1' }), ...others])
    expect([places.agent, places.ring, countOf(places.large)]).toEqual([
      ['a1', 'b1', 'c1'],
      ['a1', 'b1', 'c1'],
      [2, 2],
    ])
  })

  it('keep the placement of an export, until a change replaces them', async () => {
    const exported = await exportOf([...nodes, app('web', { replicas: 3, ...spread('web') })])
    expect(countOf((await placesOf(exported)).web)).toEqual([3, 3])
    expect(countOf((await placesOf(exported, [app('web', { replicas: 3 })])).web)).toEqual([1, 1])
  })

  it('are one finding that names the rule, and pass with the proven fixes', async () => {
    const copy = copyOf([...nodes, app('web', { replicas: 2 }), app('api', { replicas: 3 }), service('web'), service('api')])
    const rehearsal = await rehearse(copy, { runs: 1, provesFixes: true })
    expect(textOf(rehearsal)).toMatch(
      /: Deployment default\/\w+ and Deployment default\/\w+ When: .* No topology spread constraint or pod anti-affinity keeps them apart, so they can start together. It keeps no replica ready.* Fix: \(proven\) Add a topology/,
    )
    const changes = rehearsal.fixes.flatMap(({ patches, resources }) => [...patches, ...resources])
    const fixed = await rehearse(copy, { runs: 1, changes })
    expect(textOf(fixed)).toContain('PASSED')
    expect(fixed.passCaveats).toEqual([expect.stringContaining('no readiness probe')])
  })

  it('get a spread constraint with new volumes if they are a StatefulSet', async () => {
    const db = withClaims(app('db', { kind: 'StatefulSet', replicas: 3, ...apart('db') }), { updateStrategy: { type: 'OnDelete' } })
    const copy = withAssumedNodes(copyOf([db, oneAtATime('db')]), { zones, workers: 9 })
    const { scenarios, fixes } = await rehearse(copy, { lose: ['zone=b'], runs: 1, provesFixes: true })
    expect(scenarios[0].workloads[0]).toMatchObject({
      outcome: 'down',
      reason: expect.stringContaining('on different nodes, but not in different zones'),
      fix: expect.stringContaining('This is for a new installation.'),
    })
    expect((await play(copy, { lose: ['zone=b'], changes: fixes[0].patches })).of.db.replicas).toMatchObject({ fewest: 2 })
  })

  it('have their outage in every zone that they could start in', async () => {
    const apps = [app('free', { replicas: 2 }), app('picky', { zone: 'a' }), app('bound', { nodeSelector: { [zoneLabel]: 'a' } })]
    const { scenarios } = await rehearse(copyOf([...nodes, ...apps]), { lose: ['zone=a', 'zone=b'], runs: 1 })
    const failing = scenarios.map(({ workloads }) => workloads.flatMap(({ name, outcome }) => (outcome === 'unaffected' ? [] : name)))
    expect(failing.map((names) => names.toSorted())).toEqual([['bound', 'free', 'picky'], ['free']])
  })

  it.each([
    [3, false],
    [4, true],
  ])('that may vote learn whether %d of them lose their majority even when spread: %s', async (replicas, isLost) => {
    const { of } = await play([...nodes, app('db', { kind: 'StatefulSet', replicas })], { lose: ['zone=a'] })
    expect(of.db.reason.includes('Even spread over the zones, only 2 of 4 can remain')).toBe(isLost)
  })

  it('block a drain if their volumes are all in a zone of one node, until they are spread', async () => {
    const copy = withAssumedNodes(copyOf([withClaims(app('db', { kind: 'StatefulSet', replicas: 3 })), oneAtATime('db')]), { zones })
    const { scenarios } = await rehearse(copy, { drain: ['all'], runs: 1, provesFixes: true })
    expect(scenarios[0].blockers[0]).toMatchObject({
      reason: expect.stringContaining('No topology spread'),
      fixId: 'statefulset-default.db',
    })
  })

  it('pass by a preferred rule or a lack of nodes, which the report says once', async () => {
    const soft = (name) => app(name, { replicas: 2, ...spread(name, { whenUnsatisfiable: 'ScheduleAnyway' }) })
    const apps = [
      soft('one'),
      soft('two'),
      app('hosts', { replicas: 2, ...apart('hosts') }),
      app('firm', { replicas: 2, ...honoring('firm') }),
    ]
    const text = textOf(await rehearse(withAssumedNodes(copyOf(apps), { zones }), { lose: ['zone=a'], runs: 1 }))
    expect(text).toContain('PASSED')
    expect(text).toContain(
      'The pass rests on preferred rules, which the scheduler can override, for Deployment default/one and Deployment default/two.',
    )
    expect(text).toContain('No rule spreads Deployment default/hosts over zones')
    expect(text).not.toContain('firm')
  })
})

describe('a CronJob', () => {
  function cronJob(label, spec = {}) {
    const metadata = { labels: { 'k8s-app': label }, annotations: { 'karpenter.sh/do-not-disrupt': 'true' } }
    const template = { metadata, spec: { restartPolicy: 'Never', containers: [{ name: 'tick', image: 'tick' }] } }
    const jobTemplate = { spec: { backoffLimit: 0, template } }
    return { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'tick' }, spec: { schedule: '@hourly', jobTemplate, ...spec } }
  }
  const web = [...nodes, app('web', { replicas: 2, ...apart('web') })]

  it.each([
    [{}, ['Running', 'Succeeded']],
    [{ successfulJobsHistoryLimit: 0 }, ['Running']],
    [{ suspend: true }, []],
  ])('with %j has the pods %j, and is no workload', async (spec, phases) => {
    const { inventory } = (await baselineOf(copyOf([node('a1'), cronJob('tick', spec)]), [])).start
    expect([inventory.jobPods.map(({ status }) => status.phase).toSorted(), inventory.workloads.size]).toEqual([phases, 0])
  })

  it('blocks the drain through a budget for servers, which gets a narrower selector', async () => {
    const copy = copyOf([...web, oneAtATime('web'), cronJob('web')])
    const { scenarios, fixes } = await rehearse(copy, { drain: ['all'], runs: 1, provesFixes: true })
    expect(new Set(scenarios[0].blockers.map(({ workload }) => workload))).toEqual(new Set(['Deployment default/web']))
    expect(scenarios[0].blockers[0].fix).toMatch(/^Keep the pods of Jobs out/)
    const selector = {
      matchLabels: { 'k8s-app': 'web' },
      matchExpressions: [{ key: 'batch.kubernetes.io/job-name', operator: 'DoesNotExist' }],
    }
    expect(fixes[0].patches.map(({ spec }) => spec)).toEqual([{ maxUnavailable: 1, selector }])
  })

  it('counts as a healthy replica of a budget with minAvailable', async () => {
    const together = [...nodes, app('web', { replicas: 2 }), budget('web', { minAvailable: 1 })]
    const outcomes = []
    for (const label of ['web', 'tick']) {
      const manifest = cronJob(label)
      manifest.spec.jobTemplate.spec.template.spec.nodeSelector = { [zoneLabel]: 'b' }
      outcomes.push((await play([...together, manifest], { drain: ['node=a1'] })).of.web.outcome)
    }
    expect(outcomes).toEqual(['interrupted', 'degraded'])
  })

  it('does not block a drain with its own budget or annotation, because its pod finishes', async () => {
    const manifests = [...web, oneAtATime('web'), cronJob('tick'), budget('tick', { maxUnavailable: 0 })]
    expect((await play(manifests, { upgrade: ['all'], provider: 'karpenter' })).blockers).toEqual([])
  })
})

it.each([
  ['ReadWriteOnce', 1],
  ['ReadWriteMany', 0],
])('lets an assumed %s volume keep %d of two separate replicas from starting', async (mode, count) => {
  const spec = { accessModes: [mode], resources: { requests: { storage: '1Gi' } } }
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'files' }, spec }
  const copy = withAssumedNodes(copyOf([claim, app('web', { replicas: 2, ...apart('web'), ...mounting('files') })]), { workers: 3 })
  expect((await baselineOf(copy, [])).rollouts).toHaveLength(count)
})

describe('a Windows node', () => {
  const mixed = [node('a1', { [osLabel]: 'linux' }), node('b1', { [osLabel]: 'windows' })]

  it('does not start a Linux pod', async () => {
    expect((await play([...mixed, app('web')], { lose: ['node=a1'] })).of.web).toMatchObject({
      outcome: 'down',
      fix: 'Add the node selector kubernetes.io/os: linux.',
    })
  })

  it('starts a pod that can run only on Windows', async () => {
    const manifests = [...mixed, node('c1', { [osLabel]: 'windows' }), app('web', { nodeSelector: { [osLabel]: 'windows' } })]
    expect((await play(manifests, { lose: ['node=b1'] })).of.web.outcome).toBe('interrupted')
  })

  it('blocks a drain, until a proven selector keeps the pods away', async () => {
    const manifests = [...mixed, node('a2', { [osLabel]: 'linux' }), app('web', { replicas: 2 }), oneAtATime('web')]
    const { scenarios, fixes } = await rehearse(copyOf(manifests), { drain: ['all'], runs: 1, provesFixes: true })
    expect(scenarios[0].blockers[0].reason).toContain('a Linux image cannot start')
    expect(fixes[0].patches[0].spec.template.spec.nodeSelector).toEqual({ [osLabel]: 'linux' })
  })
})
