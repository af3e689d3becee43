/** Runs all checks against one fault per namespace, so that each test also shows that the fault has exactly one root cause. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { KubeObject, TypedResource } from '../../../api/object.js'
import type { PodSpec } from '../../../api/types/core-v1.js'
import { type ClusterView, viewCluster } from '../../reads/cluster-view.js'
import { diagnose } from '../../verdict/diagnose.js'
import { examine } from '../../findings/examination.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { expectSafeRemedies } from '../../testdata/hostile-view.js'
import { deploymentOf, type Parts, type Patient, resources, startPatient } from '../../testdata/patient.js'
import { checks } from '../checks.js'
import { disruptionBudget } from './disruption-budget.js'
import { jobStuck } from './job-stuck.js'

const checksWithCommands = checks.filter(({ id }) => /^(access-denied|stateful-|job-stuck|unschedulable|create-refused)/.test(id))
const causes = new Map<string, string[]>()
const scenarios: { namespace: string; expected: RegExp | undefined; create: Step; change: Step | undefined }[] = []
type Step = () => Promise<unknown>
let patient: Patient
let current: string

function scenario(namespace: string, expected: RegExp | undefined, create: Step, change?: Step): void {
  scenarios.push({ namespace, expected, create, change })
}

function add(of: TypedResource<KubeObject>, name: string, body: object, namespace: string = current): Promise<unknown> {
  return patient.client.resource(of).create({ ...body, metadata: namespace ? { name, namespace } : { name } })
}

const patch = (of: TypedResource<KubeObject>, spec: object) =>
  patient.client.resource(of).patch(current, 'app', { type: 'merge', body: { spec } })
const sim = (script: Record<string, string>): Parts => ({
  annotations: Object.fromEntries(Object.entries(script).map(([key, value]) => [`sim.quorate.dev/${key}`, value])),
})
const specOf = (replicas: number, parts?: Parts) => deploymentOf('app', replicas, parts).spec
const deploy = (replicas: number, parts?: Parts) => add(resources.deployments, 'app', { spec: specOf(replicas, parts) })
const sized = (amounts: object): Parts => ({ spec: { containers: [{ name: 'main', image: 'app:1', resources: amounts }] } })
const labelSelector = { matchLabels: { app: 'app' } }

interface Access {
  readonly rule?: object
  readonly subject?: object
  readonly role?: string
  readonly scope?: string
}

async function denied({ rule, subject, role = 'reader', scope = `in the namespace "${current}"` }: Access): Promise<void> {
  await add(resources.serviceAccounts, 'app', {})
  await add(resources.roles, 'reader', { rules: [{ apiGroups: ['apps'], resources: ['replicasets'], verbs: ['list'], ...rule }] })
  await add(resources.roleBindings, 'grant', {
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: role },
    subjects: [{ kind: 'ServiceAccount', name: 'app', namespace: current, ...subject }],
  })
  const logs = `error: User "system:serviceaccount:${current}:app" cannot list resource "replicasets" in API group "apps" ${scope}`
  await deploy(1, { ...sim({ 'exit-code': '1', logs }), spec: { serviceAccountName: 'app' } })
}
scenario('subject', /grant grants this to ServiceAccount other\/app instead/, () => denied({ subject: { namespace: 'other' } }))
scenario('typo', /grants this to ServiceAccount typo\/ap instead/, () => denied({ subject: { name: 'ap' } }))
scenario('role', /refers to Role role\/raeder, which does not exist/, () => denied({ role: 'raeder' }))
scenario('scope', /needs a ClusterRoleBinding/, () => denied({ scope: 'at the cluster scope' }))
scenario('verb', /has verbs \["get"\] \| Add "list" to verbs/, () => denied({ rule: { verbs: ['get'] } }))
scenario('group', /has apiGroups \[""\] \| Add "apps"/, () => denied({ rule: { apiGroups: [''] } }))
scenario('resource', /has resources \["replicaset"\]/, () => denied({ rule: { resources: ['replicaset'] } }))
scenario('unrelated', /no binding grants this permission, and the rules of its Role unrelated\/reader .* --resource=replicasets.apps/, () =>
  denied({ rule: { apiGroups: [''], resources: ['pods'] } }),
)
scenario('granted', /^container main .* fails with exit code 1/, () => denied({}))

async function budgets(replicas: number, ...specs: object[]): Promise<void> {
  await deploy(replicas)
  for (const [at, spec] of specs.entries())
    await add(resources.podDisruptionBudgets, `b${at}`, { spec: { selector: labelSelector, ...spec } })
}
scenario('overlap', /overlap\/b0 and overlap\/b1 select the same pods/, () => budgets(2, { maxUnavailable: 1 }, { maxUnavailable: 1 }))
scenario('strict', /can never allow an eviction: minAvailable is 2/, () => budgets(2, { minAvailable: 2 }))
scenario('roomy', undefined, () => budgets(2, { minAvailable: 1 }))
scenario('single', undefined, () => budgets(1, { minAvailable: 1 }))

const statefulSet = (serviceName: string, parts?: Parts) =>
  add(resources.statefulSets, 'app', { spec: { ...specOf(1, parts), serviceName } })
async function peers(serviceName: string, service: object): Promise<void> {
  await add(resources.services, 'peers', { spec: { selector: { app: 'app' }, ports: [{ port: 7000 }], ...service } })
  await statefulSet(serviceName, sim({ 'exit-code': '1', logs: `lookup app-0.peers.${current}.svc.cluster.local: no such host` }))
}
scenario('service-name', /serviceName is wrong, .* selects them is peers/, () => peers('wrong', { clusterIP: 'None' }))
scenario('not-headless', /is not headless/, () => peers('peers', {}))
scenario('selector', /does not select them/, () => peers('peers', { clusterIP: 'None', selector: { app: 'other' } }))
scenario('unpublished', /publishes only ready pods/, () => peers('peers', { clusterIP: 'None' }))
scenario('no-lookups', undefined, () => statefulSet('unused'))
scenario(
  'revision',
  /pod app-0 has an earlier revision/,
  () => statefulSet('app', sim({ 'image-pull-error': 'not found' })),
  () => patch(resources.statefulSets, { template: { metadata: { annotations: null } } }),
)

scenario(
  'recreated',
  undefined,
  () =>
    add(resources.statefulSets, 'app', {
      spec: { ...specOf(2, sim({ 'image-pull-error': 'not found' })), updateStrategy: { type: 'Recreate' } },
    }),
  () => patch(resources.statefulSets, { template: { metadata: { annotations: null } } }),
)

const jobSpec = (parts: Parts) => ({ template: specOf(1, { ...parts, spec: { restartPolicy: 'Never', ...parts.spec } })?.template })
function jobWith(name: string): Promise<unknown> {
  const containers = ['main', name].map((each) => ({ name: each, image: 'app:1' }))
  return add(resources.jobs, 'app', { spec: jobSpec({ ...sim({ [`${name}.exit-after`]: '10h' }), spec: { containers } }) })
}
const cronJob = (parts: Parts) =>
  add(resources.cronJobs, 'app', { spec: { schedule: '* * * * *', concurrencyPolicy: 'Forbid', jobTemplate: { spec: jobSpec(parts) } } })
scenario('sidecar', /sidecar container proxy keeps running/, () => jobWith('proxy'))
scenario('two-workers', undefined, () => jobWith('upload'))
scenario('cron-image', /^image .* cannot be pulled.*skips its runs/, () => cronJob(sim({ 'image-pull-error': 'not found' })))
scenario('cron-hangs', undefined, () => cronJob(sim({ 'exit-after': '10h' })))

const limitRange = (item: object) => () => add(resources.limitRanges, 'house', { spec: { limits: [{ type: 'Container', ...item }] } })
scenario('default-limit', /LimitRange house sets a default cpu limit of 200m/, limitRange({ default: { cpu: '200m' } }), () =>
  deploy(1, sized({ requests: { cpu: '600m' } })),
)
scenario('maximum', /violate LimitRange house: maximum cpu/, limitRange({ max: { cpu: '1' } }), () =>
  deploy(1, sized({ limits: { cpu: '2' } })),
)
scenario('default-oom', /64Mi, the default of LimitRange house/, limitRange({ default: { memory: '64Mi' } }), () =>
  deploy(1, sim({ oom: 'true' })),
)
scenario('millibytes', /limits.memory 512m, which is 0.512 bytes/, () =>
  deploy(1, { ...sim({ oom: 'true' }), ...sized({ limits: { memory: '512m' } }) }),
)
scenario('fraction', undefined, () => deploy(1, sized({ limits: { memory: '0.1Gi' } })))
scenario('whole-cpus', /For millicores, write 500m/, () => deploy(1, sized({ requests: { cpu: '500' } })))

const required = (app: string) => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app } } }],
})
const spread = (topologyKey: string): Partial<PodSpec> => ({
  topologySpreadConstraints: [{ maxSkew: 1, topologyKey, whenUnsatisfiable: 'DoNotSchedule', labelSelector }],
})
scenario('spread', /topologyKey example.com\/rack, and no node has that label/, () => deploy(1, { spec: spread('example.com/rack') }))
scenario('spread-hosts', undefined, () => deploy(1, { spec: spread('kubernetes.io/hostname') }))
scenario('companion', /requires a pod with the labels app.*cache/, () =>
  deploy(1, { spec: { affinity: { podAffinity: required('cache') } } }),
)
scenario(
  'deadlock',
  /anti-affinity allows one pod per .* maxUnavailable \(25%\)/,
  () => deploy(2, { spec: { affinity: { podAntiAffinity: required('app') } } }),
  () => patch(resources.deployments, { template: { metadata: { labels: { version: '2' } } } }),
)
scenario('paused', /is paused, so it has no pods/, () => add(resources.deployments, 'app', { spec: { ...specOf(1), paused: true } }))
scenario('pull-secret', /Secret default\/login exists, but/, async () => {
  await add(resources.secrets, 'login', {}, 'default')
  await deploy(1, { ...sim({ 'image-pull-error': 'unauthorized' }), spec: { imagePullSecrets: [{ name: 'login' }] } })
})

/** The in-process cluster serves no logs, so this view returns the scripted ones. */
const viewWithLogs = (): ClusterView => ({
  ...viewCluster(patient.client, { nowMs: patient.clock.now() }),
  readLog: async ({ metadata }) => metadata.annotations?.['sim.quorate.dev/logs']?.split('\n').map((text) => ({ ms: 0, text })) ?? [],
})

beforeAll(async () => {
  patient = await startPatient()
  for (const { namespace } of scenarios) await add(resources.namespaces, namespace, {}, '')
  for (const step of ['create', 'change'] as const) {
    await patient.clock.advance(20_000)
    for (const each of scenarios) {
      current = each.namespace
      await each[step]?.()
    }
  }
  await patient.clock.advance(200_000)
  const examination = await examine(checks, await takeSnapshot(viewWithLogs()))
  for (const { namespace } of scenarios) {
    const found = diagnose([examination], namespace).causes.filter(({ area }) => area === 'application')
    causes.set(
      namespace,
      found.map(({ cause, remedy, leadsTo }) => [cause, remedy, ...leadsTo].join(' | ')),
    )
  }
}, 120_000)
afterAll(() => patient.stop())

test.each(scenarios)('$namespace', ({ namespace, expected }) => {
  expect(causes.get(namespace)).toEqual(expected ? [expect.stringMatching(expected)] : [])
})

test('a CronJob that skips runs for a running Job is reported once that Job is overdue', async () => {
  const later = viewCluster(patient.client, { nowMs: patient.clock.now() + 10 * 60_000, namespace: 'cron-hangs' })
  expect(diagnose([await examine([jobStuck], await takeSnapshot(later))], later.namespace).causes).toMatchObject([
    { cause: expect.stringContaining('skips its runs'), isRisk: true },
  ])
})

test.each([
  ['whole-cpus', /cannot be scheduled: no node has enough cpu available: 0\/2 nodes are available: 2 Insufficient cpu/],
  ['pull-secret', /cannot be pulled: .* Secret login has no valid credentials/],
])('a user with the view role gets the reason in the pod status: %s', async (namespace, expected) => {
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' }
  await add(resources.roleBindings, 'viewer', { roleRef, subjects: [{ kind: 'User', name: 'viewer' }] }, namespace)
  await patient.clock.advance(1_000)
  const view = viewCluster(patient.clientAs({ name: 'viewer', groups: [] }), { nowMs: patient.clock.now(), namespace })
  const podChecks = checks.filter(({ id }) => id === 'unschedulable' || id === 'image-pull')
  expect(diagnose([await examine(podChecks, await takeSnapshot(view))]).causes).toMatchObject([{ cause: expect.stringMatching(expected) }])
})

test('a budget that protects a single pod is a failure once its node is cordoned', async () => {
  for (const name of ['node-1', 'node-2'])
    await patient.client.resource(resources.nodes).patch('', name, { type: 'merge', body: { spec: { unschedulable: true } } })
  const { causes: found } = await patient.diagnosis([disruptionBudget], 'single')
  expect(found.map(({ cause, isRisk }) => [cause, isRisk])).toEqual([[expect.stringMatching(/node node-\d cannot be drained/), undefined]])
})

test('every remedy is safe to paste', async () => {
  await expectSafeRemedies(checksWithCommands, viewWithLogs())
}, 120_000)
