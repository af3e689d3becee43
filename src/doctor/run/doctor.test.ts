import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import { accessTransport } from '../../client/kubeconfig/connect.js'
import type { ClusterAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { restClient } from '../../client/rest-client.js'
import type { Diagnosis } from '../verdict/diagnose.js'
import { examineCluster } from './doctor.js'
import { deploymentOf, type Patient, podOf, resources, startPatient } from '../testdata/patient.js'

const machines = { hosts: [], shared: [] }
const accessTo = (server: string): ClusterAccess => ({ server, insecureSkipVerify: false, headers: {} })

type Reply = readonly [status: number, body?: string, headers?: Record<string, string>]

async function diagnoseServer(reply: (path: string) => Reply, scope: { namespace?: string } = {}): Promise<Diagnosis> {
  const server = createServer(({ url = '' }, response) => {
    const [status, body, headers] = reply(url.replace(/\?.*/, ''))
    response.writeHead(status, headers).end(body)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const access = accessTo(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const deps = { clock: realClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path: string) => path }
  const client = restClient(accessTransport(access, deps))
  onTestFinished(async () => {
    await client.close()
    server.close()
  })
  return examineCluster({ access, client, machines }, { nowMs: 0, ...scope })
}

const discovery: Reply = [200, '{"kind":"APIVersions","versions":["v1"]}']
const emptyList: Reply = [200, '{"metadata":{},"items":[]}']
const etcdFails: Reply = [500, '[+]ping ok\n[-]etcd failed: reason withheld\n']
const failure = (code: number, message: string): Reply => [code, JSON.stringify({ kind: 'Status', code, message })]
const onlyDiscovery = (rest: Reply) => (path: string) => (path === '/api' ? discovery : rest)

describe.each([{}, { namespace: 'shop' }])('a broken server, with scope %j', (scope) => {
  test.each<[string, (path: string) => Reply, RegExp]>([
    ['404 to everything', () => [404], /^no API server responds/],
    ['unrelated JSON to everything', () => [200, '{}'], /^no API server responds/],
    ['503 to everything', () => [503, 'no healthy upstream'], /fails every list request/],
    ['403 to everything', () => [403, '<html>'], /denies every request/],
    ['a login redirect', () => [302, '', { location: '/login?state=secret' }], /redirects API requests to \/login$/],
    ['404 to every list', onlyDiscovery([404]), /fails every list request/],
    ['a web page for every list', onlyDiscovery([200, '<html>']), /fails every list request/],
    ['an etcd error for every list', onlyDiscovery(failure(500, 'etcdserver: no leader')), /cannot read from etcd/],
    ['timeouts without etcd', (path) => (path === '/readyz' ? etcdFails : onlyDiscovery([504])(path)), /cannot read from etcd/],
    ['cached lists without etcd', (path) => (path === '/readyz' ? etcdFails : onlyDiscovery(emptyList)(path)), /cannot reach etcd/],
  ])('%s is one finding', async (_name, reply, cause) => {
    const { verdict, causes } = await diagnoseServer(reply, scope)
    expect(causes.map((each) => each.cause)).toEqual([expect.stringMatching(cause)])
    expect(verdict).toBe('unhealthy')
  })
})

test.each<[string, Reply, string]>([
  ['pods', [403], 'inconclusive'],
  ['nodes', [500], 'inconclusive'],
  ['nodes', [403], 'healthy'],
])('if listing %s returns %j, the verdict is %s', async (resource, reply, verdict) => {
  const diagnosis = await diagnoseServer((path) => (path === `/api/v1/${resource}` ? reply : onlyDiscovery(emptyList)(path)))
  expect(diagnosis).toMatchObject({ verdict, causes: [] })
  expect(diagnosis.notChecked).not.toEqual([])
})

describe('a running cluster', () => {
  let patient: Patient
  beforeAll(async () => {
    patient = await startPatient()
    await patient.client.resource(resources.clusterRoleBindings).create({
      metadata: { name: 'viewer' },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'User', name: 'viewer' }],
    })
    await patient.clock.advance(10_000)
    await patient.client.resource(resources.deployments).create(deploymentOf('web', 1))
    await patient.clock.advance(20_000)
  })
  afterAll(() => patient.stop())

  const user = (name: string) => patient.clientAs({ name, groups: ['system:authenticated'] })
  const diagnosisBy = (client: Client, laterMs = 0) =>
    examineCluster({ access: accessTo('https://cluster.invalid'), client, machines }, { nowMs: patient.clock.now() + laterMs })

  test('is healthy for an administrator', async () => {
    expect(await diagnosisBy(patient.client)).toMatchObject({ verdict: 'healthy', causes: [], notChecked: [], tooYoung: [] })
  })

  test('is healthy for the view role, with a list of what was not checked', async () => {
    const { verdict, notChecked } = await diagnosisBy(user('viewer'))
    expect(verdict).toBe('healthy')
    expect(notChecked.map(({ why }) => why)).toContain('no permission to read nodes')
    expect(notChecked).toContainEqual({
      check: 'terminating-objects',
      why: expect.stringMatching(/^no permission to read customresourcedefinitions, /),
    })
  })

  test('is inconclusive for a user without a role', async () => {
    expect(await diagnosisBy(user('guest'))).toMatchObject({ verdict: 'inconclusive', causes: [] })
  })

  test('shows a waiting pod as too young until a check reports it', async () => {
    await patient.client.resource(resources.pods).create(podOf('gated', { spec: { schedulingGates: [{ name: 'example.com/wait' }] } }))
    await patient.clock.advance(1000)
    expect(await diagnosisBy(patient.client)).toMatchObject({
      verdict: 'healthy',
      causes: [],
      tooYoung: [{ kind: 'Pod', namespace: 'default', name: 'gated', state: 'not scheduled' }],
    })
    expect(await diagnosisBy(patient.client, 11 * 60_000)).toMatchObject({ verdict: 'unhealthy', tooYoung: [] })
    await patient.client.resource(resources.pods).delete('default', 'gated')
  })

  test('does not show an object as too young if its cause is already known', async () => {
    const spec = { containers: [{ name: 'main', image: 'nginx:1+2' }] }
    await patient.client.resource(resources.deployments).create(deploymentOf('typo', 1, { spec }))
    await patient.clock.advance(5000)
    expect(await diagnosisBy(patient.client)).toMatchObject({ verdict: 'unhealthy', tooYoung: [] })
    expect(await diagnosisBy(user('viewer'))).toMatchObject({ verdict: 'unhealthy' })
  })
})
