import { expect, test } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { hostnameLabel, osLabel, zoneLabel } from '../../api/well-known.js'
import type { Rehearsal, WorkloadResult } from '../../availability/rehearsal.js'
import { withoutScaledObject } from '../../copy/read/scaled-objects.js'
import { type RehearseOptions, rehearse } from '../rehearse.js'
import { app, budget, copyOf, disk, exportOf, mounting, node, spread } from '../testdata/clusters.js'

const having = (text: string) => expect.stringContaining(text)
const withSpec = (object: UnknownObject, spec: object): UnknownObject => ({ ...object, spec: { ...(object.spec as object), ...spec } })
const idsOf = ({ fixes }: Rehearsal): string[] => fixes.map(({ id }) => id.replace(/^.*\./, '')).toSorted()
const manifestsOf = ({ fixes }: Rehearsal, name = ''): UnknownObject[] =>
  fixes.filter(({ id }) => id.endsWith(name)).flatMap(({ patches, resources }) => [...patches, ...resources])
const resultOf = ({ scenarios }: Rehearsal, name: string): WorkloadResult | undefined =>
  scenarios[0]?.workloads.find((each) => each.name === name)

function prove(manifests: readonly UnknownObject[], options: RehearseOptions): Promise<Rehearsal> {
  return rehearse(copyOf(manifests), { runs: 1, provesFixes: true, ...options })
}

test('replicas and spread are proven for a lost zone, and only where they are safe', async () => {
  const inA = { zone: 'a' }
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'scaled' }
  const cluster = [
    node('a1'),
    node('b1'),
    ...disk('data'),
    app('single', inA),
    app('soft', { ...inA, replicas: 2, ...spread('nothing', { whenUnsatisfiable: 'ScheduleAnyway' }) }),
    app('scaled', inA),
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'scaled' },
      spec: { scaleTargetRef, maxReplicas: 4 },
    },
    app('set', { ...inA, kind: 'StatefulSet', replicas: 2 }),
    withSpec(app('manual', { ...inA, kind: 'StatefulSet', replicas: 2 }), { updateStrategy: { type: 'OnDelete' } }),
    app('database', { ...inA, kind: 'StatefulSet' }),
    app('writer', { ...inA, ...mounting('data') }),
    app('unknown', inA),
    app('scratch', { ...inA, kind: 'StatefulSet', replicas: 2, volumes: [{ name: 'data', emptyDir: {} }] }),
    app('pinned', { nodeSelector: { [zoneLabel]: 'a' } }),
    withSpec(app('recreated', inA), { strategy: { type: 'Recreate' } }),
    { ...app('managed', inA), metadata: { name: 'managed', labels: { 'app.kubernetes.io/managed-by': 'some-operator' } } },
    app('elsewhere', { ...inA, namespace: 'other' }),
  ]
  const rehearsal = await rehearse(await exportOf(cluster), {
    runs: 1,
    provesFixes: true,
    lose: ['zone=a'],
    namespaces: ['default'],
    scalable: ['single', 'writer', 'pinned', 'recreated', 'managed', 'elsewhere'],
  })
  expect(idsOf(rehearsal)).toEqual(['scaled', 'set', 'single', 'soft'])
  expect(resultOf(rehearsal, 'single')).toMatchObject({
    fixId: 'deployment-default.single',
    fix: having('Not proven: The application must support a second replica.'),
  })
  expect(resultOf(rehearsal, 'unknown')?.fix).toContain('--scalable')
  expect(Object.fromEntries(rehearsal.fixes.map(({ id, unproven }) => [id, unproven]))).toMatchObject({
    'deployment-default.scaled': [having('second replica')],
    'deployment-default.soft': [],
    'statefulset-default.set': [having('keep its data')],
  })
  const constraint = spread('single', { nodeTaintsPolicy: 'Honor', matchLabelKeys: ['pod-template-hash'] })
  expect(manifestsOf(rehearsal, 'single')).toEqual([{ ...app('single'), spec: { replicas: 2, template: { spec: constraint } } }])
  expect(manifestsOf(rehearsal, 'scaled').map(({ spec }) => spec)).toEqual([{ minReplicas: 2 }, { template: expect.anything() }])
  expect(JSON.stringify(manifestsOf(rehearsal, 'soft'))).toContain('{"$patch":"replace"}')
})

test('budgets are added and corrected, unless a quorum or a single replica would fall', async () => {
  const broken = app('broken', { zone: 'a' })
  const { template } = broken.spec as { template: { metadata: object } }
  template.metadata = { ...template.metadata, annotations: { 'sim.quorate.dev/ready-after': '87600h' } }
  const cluster = [
    node('a1'),
    node('b1'),
    app('exposed', { replicas: 2, zone: 'a' }),
    app('single', { zone: 'a' }),
    budget('single', { minAvailable: 1 }),
    app('strict', { replicas: 2, zone: 'a' }),
    budget('strict', { minAvailable: '100%' }),
    app('pair', { zone: 'a', kind: 'StatefulSet', replicas: 2 }),
    budget('pair', { minAvailable: 2 }),
    app('database', { zone: 'a', kind: 'StatefulSet' }),
    budget('database', { minAvailable: 1 }),
    broken,
    budget('broken', { minAvailable: 1 }),
  ]
  const rehearsal = await prove(cluster, { drain: ['node=a1'], scalable: ['single'] })
  expect(Object.fromEntries(manifestsOf(rehearsal).map(({ metadata, spec }) => [metadata.name, spec]))).toEqual({
    'exposed-deployment': { maxUnavailable: 1, selector: { matchLabels: { 'k8s-app': 'exposed' } } },
    single: { replicas: 2 },
    strict: { minAvailable: null, maxUnavailable: 1 },
    broken: { unhealthyPodEvictionPolicy: 'AlwaysAllow' },
  })
  expect(rehearsal.scenarios[0]?.blockers).toContainEqual(expect.objectContaining({ fixId: 'deployment-default.strict' }))
})

test('one fix covers the loss of either node and the drain of a cluster with one zone', async () => {
  const cluster = [node('a1'), node('a2'), app('web')]
  const rehearsal = await prove(cluster, { scalable: ['web'] })
  expect(rehearsal.fixes).toMatchObject([{ description: having(hostnameLabel), resources: [{ kind: 'PodDisruptionBudget' }] }])
  const failures = rehearsal.scenarios.flatMap(({ workloads }) => workloads).filter(({ outcome }) => outcome === 'interrupted')
  expect(failures.map(({ fixId }) => fixId)).toEqual(Array(3).fill('deployment-default.web'))
})

test('advice is withdrawn if its rollout cannot finish', async () => {
  const rehearsal = await prove([node('a1'), node('b1'), app('large', { zone: 'a', cpu: '3' })], { lose: ['zone=a'], scalable: ['large'] })
  expect(rehearsal.fixes).toEqual([])
  expect(resultOf(rehearsal, 'large')?.fix).toMatch(/^A patch with 2 replicas .* is not recommended\. .*Insufficient cpu/)
})

test('a fix that takes the room of another workload in an unrequested scenario is dropped, and the others stay', async () => {
  const apps = [
    app('greedy', { zone: 'a', cpu: '1' }),
    app('small', { zone: 'a' }),
    app('victim', { kind: 'ReplicaSet', zone: 'b', cpu: '2500m' }),
  ]
  const rehearsal = await prove([node('a1'), node('b1'), ...apps], { drain: ['node=a1'], scalable: ['greedy', 'small'] })
  expect(idsOf(rehearsal)).toEqual(['small'])
  expect(resultOf(rehearsal, 'greedy')?.fix).toContain('not recommended')
})

test('no patch adds a field that the cluster lacks, or a budget next to one that could not be loaded', async () => {
  const source = await exportOf([node('a1'), node('b1'), app('web', { zone: 'a' })])
  for (const { kind, status } of source.objects) if (kind === 'Node') status.nodeInfo.kubeletVersion = 'v1.26.3'
  const gaps = [{ kind: 'PodDisruptionBudget', message: 'It is invalid.', omitted: [{ subject: 'web', namespace: 'default' }] }]
  const rehearsal = await rehearse(
    { ...source, gaps },
    { runs: 1, provesFixes: true, scalable: ['web'], lose: ['zone=a'], drain: ['node=a1'] },
  )
  expect(resultOf(rehearsal, 'web').outcome).toBe('interrupted')
  expect(rehearsal.fixes).toEqual([])
})

test('no advice or patch adds a budget in a namespace whose own could not be applied', async () => {
  const budgets = [
    { ...budget('old', { maxUnavailable: 1 }), apiVersion: 'policy/v1beta1', metadata: { name: 'old', namespace: 'old' } },
    { ...budget('invalid', { maxUnavailable: 1, minAvailable: 1 }), metadata: { name: 'invalid', namespace: 'invalid' } },
  ]
  const apps = ['old', 'invalid', 'exposed'].map((name) => app(name, { namespace: name, zone: 'a' }))

  const rehearsal = await prove([node('a1'), node('b1'), ...apps, ...budgets], {
    drain: ['node=a1'],
    scalable: ['old', 'invalid', 'exposed'],
  })

  for (const name of ['old', 'invalid'])
    expect(resultOf(rehearsal, name)?.fix).toContain('check whether a PodDisruptionBudget that was not rehearsed')
  expect(resultOf(rehearsal, 'exposed')?.fix).toContain('Add a PodDisruptionBudget')
  expect(idsOf(rehearsal)).toEqual(['exposed'])
})

test("the minimum of KEDA's autoscaler is raised in its ScaledObject", async () => {
  const spec = { scaleTargetRef: { name: 'web' } }
  const autoscaler = withoutScaledObject({ apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject', metadata: { name: 'web' }, spec })
  const cluster = [node('a1'), node('b1'), app('web'), budget('web', { minAvailable: 1 }), autoscaler]
  const { fixes } = await prove(cluster, { drain: ['node=a1'] })
  expect(fixes).toMatchObject([
    {
      description: having('Set minReplicaCount: 2 in its ScaledObject.'),
      patches: [{ kind: 'ScaledObject', spec: { minReplicaCount: 2 } }],
    },
  ])
})

test('a new budget leaves out the pods of a CronJob with the same labels', async () => {
  const { template } = app('web', { restartPolicy: 'Never' }).spec
  const spec = { schedule: '@hourly', jobTemplate: { spec: { template } } }
  const cronJob = { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'tick' }, spec }
  const rehearsal = await prove([node('a1'), node('b1'), app('web', { replicas: 2 }), cronJob], { drain: ['node=a1'] })
  expect(manifestsOf(rehearsal)).toMatchObject([{ spec: { selector: { matchExpressions: [{ operator: 'DoesNotExist' }] } } }])
})

test('only a Linux pod that could land on Windows, and can be rolled out, gets a node selector', async () => {
  const nodes = ['linux', 'windows'].flatMap((os) => ['a', 'b'].map((zone) => node(`${zone}-${os}`, { [osLabel]: os })))
  const pair = (name, options) => app(name, { replicas: 2, ...options })
  const apps = [
    pair('free'),
    pair('linux', { nodeSelector: { [osLabel]: 'linux' } }),
    pair('windows', { nodeSelector: { [osLabel]: 'windows' } }),
    withSpec(pair('recreated'), { strategy: { type: 'Recreate' } }),
  ]
  const rehearsal = await prove([...nodes, ...apps], { lose: ['zone=a'] })
  expect(
    Object.fromEntries(manifestsOf(rehearsal).map(({ metadata, spec }) => [metadata.name, spec.template.spec.nodeSelector])),
  ).toStrictEqual({
    free: { [osLabel]: 'linux' },
    linux: undefined,
    windows: undefined,
  })
})

test('a spread constraint that does not free a drain leaves the advice for its real blocker', async () => {
  const web = app('web', { replicas: 2, ...spread('web') })
  web.spec.template.metadata.annotations = { 'karpenter.sh/do-not-disrupt': 'true' }
  const cluster = [node('a1'), node('b1'), web, budget('web', { maxUnavailable: 1 })]
  const { scenarios } = await prove(cluster, { upgrade: ['all'], provider: 'karpenter' })
  expect(scenarios[0].blockers[0].fix).toMatch(/^Let the pod finish first, .* is not recommended/)
})
