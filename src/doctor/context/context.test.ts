import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { lastAppliedAnnotation } from '../../api/structured-merge/last-applied.js'
import { checks } from '../checks/checks.js'
import { viewCluster } from '../reads/cluster-view.js'
import { examine } from '../findings/examination.js'
import { examineCluster } from '../run/doctor.js'
import { takeSnapshot } from '../snapshot/snapshot.js'
import { expectCommandRules } from '../testdata/command-rules.js'
import { expectSafeRemedies } from '../testdata/hostile-view.js'
import { deploymentOf, resources, startPatient } from '../testdata/patient.js'
import { withScriptedLogs } from '../testdata/scripted-logs.js'
import { clauseText } from '../findings/clause.js'
import { withContext } from './context.js'
import { missingInApi } from '../errors/error-kinds.js'
import { restClient } from '../../client/rest-client.js'

let patient
beforeEach(async () => {
  patient = await startPatient()
})
afterEach(() => patient.stop())

const minuteMs = 60_000
const wait = (minutes) => patient.clock.advance(minutes * minuteMs)
const create = (of, object, fieldManager = 'kubectl-client-side-apply') =>
  patient.client.resource(of).create({ ...object, metadata: { namespace: 'default', ...object.metadata } }, { fieldManager })
const patch = (of, name, body, fieldManager = 'kubectl-patch') =>
  patient.client.resource(of).patch('default', name, { type: 'strategic', body }, { fieldManager })
const applied = (object, kind = 'ConfigMap') => ({
  ...object,
  metadata: { ...object.metadata, annotations: { [lastAppliedAnnotation]: JSON.stringify({ kind, ...object }) } },
})
const crashing = (log) => ({ 'sim.quorate.dev/exit-code': '1', 'sim.quorate.dev/logs': log })
const web = (container = {}, annotations = {}, spec = {}) =>
  deploymentOf('web', 1, { annotations, spec: { containers: [{ name: 'main', image: 'web:1', ...container }], ...spec } })
const newImage = (image) => ({ spec: { template: { spec: { containers: [{ name: 'main', image }] } } } })
const settings = { metadata: { name: 'settings' }, data: { MODE: 'fast', WORKERS: '4' } }
const reader = { envFrom: [{ configMapRef: { name: 'settings' } }] }

async function firstCause(options = {}) {
  const nowMs = patient.clock.now()
  const all = { run: async (cluster) => (await withContext(cluster, await examine(checks, cluster))).found }
  await expectSafeRemedies([all], viewCluster(patient.client, { nowMs }))
  const { causes } = await examineCluster(withScriptedLogs(patient.client), { nowMs, ...options })
  expect(causes).toHaveLength(1)
  expectCommandRules(causes)
  return causes[0]
}

test('a failed rollout has its field, its manager and the revision that still serves', async () => {
  await create(resources.deployments, web())
  await wait(1)
  await patch(resources.deployments, 'web', newImage('web:1+1'))
  await wait(1)
  await patch(resources.deployments, 'web', newImage('web:1+2'), 'kubectl-set')
  await wait(2)
  const { changes, rollback, remedy } = await firstCause({ target: { context: 'prod' } })
  expect(changes).toEqual([
    'Deployment default/web was changed 2m ago by kubectl-set (revision 3): spec.template.spec.containers[main].image went from "web:1" to "web:1+2"',
  ])
  expect(rollback).toEqual(['kubectl --context=prod rollout undo deployment.apps web -n default --to-revision=1'])
  expect(remedy).toContain(rollback[0])
})

test('a StatefulSet is rolled back together with its stuck pod', async () => {
  await create(resources.statefulSets, { ...web(), kind: 'StatefulSet' })
  await wait(1)
  await patch(resources.statefulSets, 'web', newImage('web:1+2'))
  await wait(2)
  expect((await firstCause()).rollback).toEqual([
    'kubectl rollout undo statefulset.apps web -n default --to-revision=1',
    'kubectl delete pod web-0 -n default',
  ])
})

test('a StatefulSet with the Recreate strategy needs only the rollback', async () => {
  await create(resources.statefulSets, { ...web(), kind: 'StatefulSet', spec: { ...web().spec, updateStrategy: { type: 'Recreate' } } })
  await wait(1)
  await patch(resources.statefulSets, 'web', newImage('web:1+2'))
  await wait(2)
  expect((await firstCause()).rollback).toEqual(['kubectl rollout undo statefulset.apps web -n default --to-revision=1'])
})

test('an edited ConfigMap is the suspect when a restart reveals it hours later', async () => {
  await create(resources.configMaps, applied(settings))
  await wait(1)
  await patch(resources.configMaps, 'settings', { data: { MODE: 'fats' } }, 'kubectl-edit')
  await wait(90)
  await create(resources.deployments, web(reader, crashing('fatal: unknown mode fats')))
  await wait(2)
  const { changes, rollback, cause } = await firstCause({ showsValues: true })
  expect(changes).toEqual(['ConfigMap default/settings was changed 92m ago by kubectl-edit: data.MODE went from "fast" to "fats"'])
  expect(rollback).toEqual([
    expect.stringMatching(/ && kubectl apply view-last-applied configmap settings -n default \| kubectl apply -n default -f -$/),
    'kubectl rollout restart deployment.apps web -n default',
  ])
  expect(cause).toContain('a change to data.MODE of ConfigMap default/settings')
})

test('without a manifest, the managed fields name the field, but never the value of a Secret', async () => {
  await create(resources.secrets, { metadata: { name: 'login' }, stringData: { user: 'shop', code: 'right' } }, 'kubectl-create')
  await wait(1)
  await patch(resources.secrets, 'login', { stringData: { code: 'wrong' } })
  await create(resources.deployments, web({ envFrom: [{ secretRef: { name: 'login' } }] }, crashing('fatal: rejected')))
  await wait(2)
  expect(await firstCause({ readsSecrets: true, showsValues: true })).toMatchObject({
    changes: ['Secret default/login was changed 2m ago by kubectl-patch: data.code was changed'],
    rollback: [],
  })
})

test('a change after the failure began is no suspect, and neither is an unrelated one', async () => {
  await create(resources.configMaps, applied(settings))
  await create(resources.configMaps, applied({ ...settings, metadata: { name: 'other' } }))
  await wait(1)
  await patch(resources.configMaps, 'other', { data: { MODE: 'slow' } })
  await create(resources.deployments, web(reader, crashing('fatal: no luck')))
  await wait(3)
  await patch(resources.configMaps, 'settings', { data: { MODE: 'slow' } })
  expect(await firstCause()).toMatchObject({ changes: [], rollback: [] })
})

test('no part of a cause has the old or new password of a rollout, unless the user asks for it', async () => {
  const login = (password) => ({ env: [{ name: 'LOGIN', value: password }], args: ['-a', password] })
  await create(resources.deployments, web(login('hunter2')))
  await wait(1)
  await patch(resources.deployments, 'web', { spec: web(login('hunter3'), crashing('fatal: rejected')).spec })
  await wait(2)
  const cause = await firstCause()
  expect(JSON.stringify(cause)).not.toContain('hunter')
  expect(await examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now() })).toHaveProperty('hidesValues', true)
  expect(cause.changes[0]).toContain('env[LOGIN].value went from (hidden) to (hidden)')
  expect((await firstCause({ showsValues: true })).changes[0]).toContain('env[LOGIN].value went from "hunter2" to "hunter3"')
})

const helmRecord = (number, status, release) => ({
  metadata: { name: `sh.helm.release.v1.shop.v${number}`, labels: { status } },
  stringData: { release },
})
const encoded = (...objects) =>
  gzipSync(JSON.stringify({ manifest: objects.map((each) => JSON.stringify(each)).join('\n---\n') })).toString('base64')
const ofRelease = (object) => ({ ...object, metadata: { ...object.metadata, annotations: { 'meta.helm.sh/release-name': 'shop' } } })

test('a Helm upgrade is rolled back with Helm, and its records have the fields', async () => {
  const map = (MODE) => ({ kind: 'ConfigMap', ...settings, data: { MODE } })
  const login = (code) => ({ kind: 'Secret', metadata: { name: 'login' }, stringData: { code } })
  await create(resources.configMaps, ofRelease(map('fast')), 'helm')
  await create(resources.secrets, ofRelease(login('first')), 'helm')
  await create(resources.secrets, helmRecord(1, 'superseded', encoded(map('fast'), login('first'))))
  await wait(1)
  await create(resources.secrets, helmRecord(2, 'deployed', encoded(map('slow'), login('second'))))
  await patch(resources.configMaps, 'settings', { data: { MODE: 'slow' } }, 'helm')
  await create(resources.deployments, web({ envFrom: [...reader.envFrom, { secretRef: { name: 'login' } }] }, crashing('fatal: too slow')))
  await wait(2)
  expect(await firstCause()).toMatchObject({
    changes: ['ConfigMap default/settings was changed 2m ago by helm'],
    rollback: [],
    advice: expect.stringContaining('The Helm release shop manages ConfigMap default/settings and would undo an edit'),
  })
  expect(await firstCause({ readsSecrets: true, showsValues: true })).toMatchObject({
    changes: [
      'ConfigMap default/settings was changed 2m ago by helm (revision 2 of release shop): data.MODE went from "fast" to "slow"',
      'Secret default/login was changed 2m ago by helm (revision 2 of release shop): stringData.code was changed',
    ],
    rollback: ['helm rollback shop 1 -n default', 'kubectl rollout restart deployment.apps web -n default'],
    rollbackScope: 'release',
  })
})

test.each([
  ['a later revision', 'default', 1],
  ['a release of the same name in another namespace', 'other', 0],
])('a change by Helm does not roll back %s', async (_, home, minutes) => {
  const annotations = { 'meta.helm.sh/release-name': 'shop', 'meta.helm.sh/release-namespace': home }
  await create(resources.configMaps, { ...settings, metadata: { name: 'settings', annotations } }, 'helm')
  await wait(1)
  await create(resources.secrets, helmRecord(2, 'superseded', encoded()))
  await patch(resources.configMaps, 'settings', { data: { MODE: 'slow' } }, 'helm')
  await wait(minutes)
  await create(resources.secrets, helmRecord(3, 'deployed', encoded()))
  await create(resources.deployments, web(reader, crashing('fatal: no luck')))
  await wait(2)
  expect(await firstCause()).toMatchObject({ changes: [expect.stringContaining('by helm')], rollback: [] })
})

test('a damaged Helm record does not stop the diagnosis', async () => {
  await create(resources.secrets, helmRecord(1, 'deployed', 'not a release'))
  await create(resources.deployments, web({}, crashing('fatal: no luck')))
  await wait(2)
  expect(await firstCause({ readsSecrets: true })).toMatchObject({ check: 'crash-loop', changes: [] })
})

test.each([
  [{ annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/Deployment:default/web' } }, 'The Argo CD Application shop'],
  [{ labels: { 'kustomize.toolkit.fluxcd.io/name': 'apps' } }, 'The Flux Kustomization apps'],
  [
    { labels: { 'helm.toolkit.fluxcd.io/name': 'shop' }, annotations: { 'meta.helm.sh/release-name': 'shop' } },
    'The Flux HelmRelease shop',
  ],
])('the advice names the manager of %j', async (metadata, manager) => {
  await create(resources.deployments, { ...web({ image: 'web:1+2' }), metadata: { name: 'web', ...metadata } })
  await wait(1)
  expect((await firstCause()).advice).toContain(`${manager} manages Deployment default/web`)
})

test.each([
  ['error: no matches for kind "Monitor" in version "example.com/v1"', 'the API group example.com is not installed'],
  ['failed: GET https://10.96.0.1/apis/batch/v1beta1/cronjobs: 404', 'the cluster serves batch only as v1, not as v1beta1'],
  ['error: unknown kind: Deploymnet (apps/v1)', 'the API apps/v1 has no Deploymnet'],
  ['error: the server could not find the requested resource (get gadgets.example.com)', 'the API group example.com is not installed'],
  ['fatal: configmaps "setings" not found', 'ConfigMap default/setings does not exist, but settings does'],
])('the API is asked about %s', async (log, conclusion) => {
  await create(resources.configMaps, settings)
  const cluster = await takeSnapshot(viewCluster(patient.client, { nowMs: patient.clock.now() }))
  expect(clauseText(await missingInApi(cluster, 'default', log))).toBe(conclusion)
})

test('a denial is traced from the URL of the request alone', async () => {
  await create(resources.deployments, web({}, crashing('error: 403 for url https://10.96.0.1/api/v1/namespaces/default/configmaps/flags')))
  await wait(2)
  expect((await firstCause()).cause).toMatch(/^ServiceAccount default\/default cannot get configmaps in namespace default/)
})

test('a report on one namespace has a cause in another', async () => {
  await patient.client.resource(resources.namespaces).create({ metadata: { name: 'data' } })
  await wait(1)
  const db = deploymentOf('db', 1, { spec: { containers: [{ name: 'main', image: 'db:1+2' }] } })
  await create(resources.deployments, { ...db, metadata: { name: 'db', namespace: 'data' } })
  await create(resources.services, {
    metadata: { name: 'db', namespace: 'data' },
    spec: { selector: { app: 'db' }, ports: [{ port: 5432 }] },
  })
  await create(resources.deployments, web({}, crashing('fatal: connect to db.data.svc:5432: connection refused')))
  await wait(4)
  expect((await firstCause({ namespace: 'default' })).cause).toMatch(/^image db:1\+2 of Deployment data\/db /)
})

test('a change is found through the host names in configuration files', async () => {
  await create(resources.configMaps, { metadata: { name: 'routes' }, data: { 'proxy.conf': 'upstream orders.default.svc' } })
  await create(resources.configMaps, applied(settings))
  await create(resources.services, { metadata: { name: 'orders' }, spec: { selector: { app: 'api' }, ports: [{ port: 80 }] } })
  await create(resources.deployments, deploymentOf('api', 1, { spec: { containers: [{ name: 'main', image: 'api:1', ...reader }] } }))
  await wait(1)
  await patch(resources.configMaps, 'settings', { data: { MODE: 'slow' } })
  expect(
    (await examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now(), namespace: 'default' })).recentChanges,
  ).toEqual(['ConfigMap default/settings was changed 0s ago by kubectl-patch: data.MODE went from (hidden) to (hidden)'])
  const volumes = [{ name: 'config', configMap: { name: 'routes' } }]
  await create(resources.deployments, web({}, crashing('fatal: the server is too slow'), { volumes }))
  await wait(2)
  expect((await firstCause()).rollback[0]).toContain('view-last-applied configmap settings')
})

test('a server that is scaled to zero is the cause if a client fails', async () => {
  await create(resources.services, { metadata: { name: 'db' }, spec: { selector: { app: 'db' }, ports: [{ port: 5432 }] } })
  await create(resources.deployments, deploymentOf('db', 0))
  await create(resources.deployments, web({}, crashing('fatal: connect to db:5432: connection refused')))
  await wait(2)
  expect((await firstCause()).commands).toEqual(['kubectl scale --replicas=1 deployment.apps db -n default'])
})

test('an address in a mounted file is compared with its Service', async () => {
  await create(resources.configMaps, { metadata: { name: 'routes' }, data: { 'proxy.conf': '# http://old:1\nproxy http://api:8080/;' } })
  await create(resources.services, { metadata: { name: 'api' }, spec: { selector: { app: 'api' }, ports: [{ port: 80 }] } })
  await create(resources.deployments, deploymentOf('api', 1))
  await create(
    resources.deployments,
    web({ volumeMounts: [{ name: 'config', mountPath: '/etc/proxy' }] }, crashing('fatal: upstream timed out'), {
      volumes: [{ name: 'config', configMap: { name: 'routes' } }],
    }),
  )
  await wait(2)
  expect((await firstCause()).cause).toBe(
    'Deployment default/web cannot reach api:8080 (line 2 in key proxy.conf of ConfigMap default/routes): Service api exposes only port 80',
  )
})

test('a manifest that cannot be evaluated costs only the changes', async () => {
  const deep = `{"data":{"a":${'['.repeat(125_000)}${']'.repeat(125_000)}}}`
  await create(resources.configMaps, { metadata: { name: 'settings', annotations: { [lastAppliedAnnotation]: deep } }, data: { b: 'c' } })
  await create(resources.deployments, web({ image: 'web:1+2', envFrom: [{ configMapRef: { name: 'settings' } }] }))
  await wait(1)
  const { causes, notChecked } = await examineCluster(withScriptedLogs(patient.client), { nowMs: patient.clock.now() })
  expect(causes).toMatchObject([{ check: 'image-pull' }])
  expect(notChecked).toEqual([{ check: 'changes', why: expect.stringContaining('cannot evaluate the changes') }])
})

test.each([403, 501])('the selected namespace is read alone if wider lists fail with %i', async (code) => {
  await create(resources.deployments, web())
  await wait(1)
  await patch(resources.deployments, 'web', newImage('web:1+2'))
  await wait(1)
  const denial = { status: code, headers: {}, body: Buffer.from(JSON.stringify({ kind: 'Status', code, message: 'no' })) }
  const isWide = (path) => /^\/(?:api\/v1|apis\/[^/]+\/[^/]+)\/(?!namespaces\/default)/.test(path)
  const client = restClient({ request: async (request) => (isWide(request.path) ? denial : patient.client.raw(request)) })
  const { causes } = await examineCluster(withScriptedLogs(client), { nowMs: patient.clock.now(), namespace: 'default' })
  expect(causes).toMatchObject([{ check: 'image-pull', rollback: [expect.stringContaining('--to-revision=1')] }])
})

test('the ports of a Service are replaced before its manifest is applied again', async () => {
  await create(
    resources.services,
    applied({ metadata: { name: 'api' }, spec: { selector: { app: 'api' }, ports: [{ port: 8080 }] } }, 'Service'),
  )
  await create(resources.deployments, deploymentOf('api', 1))
  await wait(1)
  const body = [{ op: 'replace', path: '/spec/ports/0/port', value: 8081 }]
  await patient.client.resource(resources.services).patch('default', 'api', { type: 'json', body }, { fieldManager: 'kubectl-edit' })
  await create(resources.deployments, web({}, crashing('fatal: connect to api:8080: connection refused')))
  await wait(2)
  expect((await firstCause()).rollback.flatMap((command) => command.split(' && '))).toEqual([
    'kubectl get service api -n default -o yaml > "$(mktemp backup-service-default-api.yaml.XXXXXX)"',
    `kubectl patch service api -n default --type=json -p '[{"op":"add","path":"/spec/ports","value":[{"port":8080}]}]'`,
    'kubectl apply view-last-applied service api -n default | kubectl apply -n default -f -',
  ])
})

const variable = (name, value) => ({ spec: { template: { spec: { containers: [{ name: 'main', env: [{ name, value }] }] } } } })

/** The pods work for long enough to complete a rollout. */
const crashingLater = (log) => web({}, { ...crashing(log), 'sim.quorate.dev/exit-after': '70s' })

test.each([
  ['fatal: the disk is full', { changes: [], rollback: [], cause: expect.stringMatching(/is full$/) }],
  ['fatal: unknown level loud', { cause: expect.stringMatching(/LOG_LEVEL/), rollback: [expect.stringContaining('rollout undo')] }],
])('blame: a log level counts only if the error mentions it, and a neighbor never does (%s)', async (log, expected) => {
  await create(resources.deployments, crashingLater(log))
  await create(resources.deployments, deploymentOf('blog', 1))
  await wait(1)
  await patch(resources.deployments, 'web', variable('LOG_LEVEL', 'loud'))
  await patch(resources.deployments, 'blog', newImage('blog:2'))
  await wait(6)
  expect(await firstCause()).toMatchObject(expected)
})

test.each([
  ['fatal: no luck', []],
  ['fatal: POOL_SIZE is too small', [expect.stringContaining('--to-revision=1')]],
])('blame: a rollout is undone only if the error names it (%s)', async (log, rollback) => {
  await create(resources.deployments, crashingLater(log))
  await wait(1)
  await patch(resources.deployments, 'web', variable('POOL_SIZE', '0'))
  await wait(6)
  expect(await firstCause()).toMatchObject({ cause: expect.stringContaining('POOL_SIZE'), rollback })
})
