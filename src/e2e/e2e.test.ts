import { expect, test } from 'vitest'
import { ConnectionError } from '../client/client.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import type { ClusterStatus } from '../local/status/status.js'
import { podLifetimeSeconds } from '../test-pods/test-pods.js'
import { startTestCluster, type TestCluster } from '../test-pods/testdata/test-cluster.js'
import type { Disruption } from './disruption.js'
import { type E2eOptions, type E2eReport, runE2e } from './e2e.js'
import { junitXml } from './junit.js'

const start = (cluster: TestCluster, options: Partial<E2eOptions<unknown>> = {}) =>
  runE2e({ ...cluster.access, onResult: () => undefined, diagnose: cluster.leftovers, ...options })
const run = (cluster: TestCluster, options?: Partial<E2eOptions<unknown>>) => cluster.finish(start(cluster, options))
const having = ({ checks }: E2eReport, wanted: string) => checks.filter(({ status }) => status === wanted)
const idsOf = (report: E2eReport, status: string) => having(report, status).map(({ id }) => id)

test('on simulated nodes, checks that need containers are skipped and the others pass', async () => {
  const cluster = await startTestCluster()
  const report = await run(cluster)
  expect(idsOf(report, 'passed')).toEqual(['namespace', 'objects', 'role-binding', 'pod', 'deployment', 'endpoints', 'volume', 'cleanup'])
  expect(new Set(having(report, 'skipped').map(({ message }) => message))).toEqual(
    new Set(['needs real containers, but the nodes are simulated']),
  )
  expect(report.verdict).toBe('passed')
  expect(report).not.toHaveProperty('diagnosis')
  expect(await cluster.leftovers()).toEqual([])
  expect((await cluster.client.resource(resources.persistentVolumes).list()).items).toEqual([])
})

test.each([
  { area: 'scheduling', options: { scheduler: false }, message: /was not scheduled/ },
  { area: 'scheduling', options: { nodes: 0 }, message: /no node can run test pods/ },
  { area: 'rollout', options: { controllers: ['*', '-deployment-controller'] }, message: /no controller has observed/ },
  { area: 'services', options: { controllers: ['*', '-endpointslice-controller'] }, message: /no EndpointSlice lists/ },
  { area: 'storage', options: { controllers: ['*', '-persistentvolume-binder-controller'] }, message: /was not bound/ },
])('a fault fails only the area $area, and is diagnosed before the cleanup', async ({ area, options, message }) => {
  const cluster = await startTestCluster(options)
  const report = await run(cluster)
  expect(having(report, 'failed')).toMatchObject([{ area, message: expect.stringMatching(message) }])
  expect(report).toMatchObject({ verdict: 'failed', diagnosis: [expect.stringMatching(/^quorate-e2e-/)] })
  expect(await cluster.leftovers()).toEqual([])
})

test('an image that cannot be pulled names --image, and a failing doctor does not lose the results', async () => {
  const report = await run(await startTestCluster(), { image: 'busybox:1+2', diagnose: () => Promise.reject(new Error('no response')) })
  expect(having(report, 'failed')).toMatchObject([{ id: 'pod', message: expect.stringMatching(/cannot be pulled.*--image/) }])
  expect(report.diagnosisError).toBe('no response')
})

test('a namespace that remains is a failure', async () => {
  const report = await run(await startTestCluster({ controllers: ['*', '-namespace-controller'] }))
  expect(having(report, 'failed')).toMatchObject([
    { id: 'cleanup', message: expect.stringMatching(/kubectl delete namespace quorate-e2e-/) },
  ])
})

test('a user without permissions gets no pass', async () => {
  const cluster = await startTestCluster()
  const report = await run(cluster, { client: cluster.clientAs({ name: 'guest', groups: ['system:authenticated'] }) })
  expect(report.verdict).toBe('inconclusive')
  expect(report.checks.filter(({ status, message }) => status !== 'skipped' || !message.startsWith('needs a permission'))).toEqual([])
  expect(junitXml(report, 'prod', '')).toContain('errors="1"')
})

test('an interrupted run removes its namespace', async () => {
  const cluster = await startTestCluster()
  const interrupted = new AbortController()
  const onResult = ({ id }: { id: string }) => id === 'pod' && interrupted.abort(new Error('interrupted'))
  await expect(run(cluster, { signal: interrupted.signal, onResult })).rejects.toThrow('interrupted')
  expect(await cluster.leftovers()).toEqual([])
})

test('a run that is killed leaves no running pod and no volume', async () => {
  const cluster = await startTestCluster()
  const { client, clock } = cluster
  const hang = () => new Promise<never>(() => undefined)
  const disruption = { cluster: { controlPlanes: ['cp-1'], status: hang, kill: hang, start: hang }, connect: () => client }
  void start(cluster, { disruption })
  const running = async () => (await client.resource(resources.pods).list({ fieldSelector: 'status.phase=Running' })).items
  await clock.advance(30_000)
  expect(await running()).toHaveLength(4)
  await clock.advance(podLifetimeSeconds * 1000)
  expect(await running()).toEqual([])
  expect((await client.resource(resources.persistentVolumes).list()).items).toEqual([])
})

/** Killing cp-1 makes the API unreachable for `outageMs`, or until the node is started. */
function disruptionWith({ client, clock }: TestCluster, outageMs: number, acts: string[]): Disruption {
  let downUntilMs = 0
  const request = (each: Parameters<typeof client.raw>[0]) =>
    clock.now() < downUntilMs ? Promise.reject(new ConnectionError('connection refused')) : client.raw(each)
  return {
    connect: () => restClient({ request, stream: () => Promise.reject(new Error('unused')), close: async () => undefined }),
    cluster: {
      controlPlanes: ['cp-1', 'cp-2'],
      status: async () =>
        ({
          nodes: [],
          components: [],
          store: {},
          tolerance: { apiServers: { tolerated: 1 }, store: { tolerated: 1 } },
        }) as unknown as ClusterStatus,
      async kill(node) {
        acts.push(`kill ${node}`)
        if (node === 'cp-1') downUntilMs = clock.now() + outageMs
        return 'Killed.'
      },
      async start(node) {
        acts.push(`start ${node}`)
        downUntilMs = 0
        return 'Started.'
      },
    },
  }
}

test('the disruptive checks measure the outage of each node in turn', async () => {
  const [cluster, acts] = [await startTestCluster(), [] as string[]]
  const { verdict, outages } = await run(cluster, { disruption: disruptionWith(cluster, 5_000, acts) })
  expect(verdict).toBe('passed')
  expect(acts).toEqual(['kill cp-1', 'start cp-1', 'kill cp-2', 'start cp-2'])
  expect(outages.map(({ reads, writes }) => [reads, writes].map(({ longestGapMs }) => Math.round(longestGapMs / 1000)))).toEqual([
    [5, 5],
    [0, 0],
  ])
})

test('an API that does not recover fails the check, and no other node is killed', async () => {
  const [cluster, acts] = [await startTestCluster(), [] as string[]]
  const report = await run(cluster, { disruption: disruptionWith(cluster, 3_600_000, acts) })
  expect(having(report, 'failed')).toMatchObject([{ id: 'kill-cp-1', message: expect.stringMatching(/did not recover/) }])
  expect(acts).toEqual(['kill cp-1', 'start cp-1'])
})

test('an interruption still starts the killed node', async () => {
  const [cluster, acts, interrupted] = [await startTestCluster(), [] as string[], new AbortController()]
  const real = disruptionWith(cluster, 5_000, acts)
  const kill = (node: string) => real.cluster.kill(node).finally(() => interrupted.abort(new Error('interrupted')))
  await expect(run(cluster, { disruption: { ...real, cluster: { ...real.cluster, kill } }, signal: interrupted.signal })).rejects.toThrow(
    'interrupted',
  )
  expect(acts).toEqual(['kill cp-1', 'start cp-1'])
  expect(await cluster.leftovers()).toEqual([])
})

test('JUnit output escapes markup, line breaks in attributes, and characters that XML cannot hold', () => {
  const checks = [{ id: 'lookup', area: 'dns', status: 'failed', message: '<a b="c">&\n\u001b\ud800😀', durationMs: 1500 }] as const
  const xml = junitXml({ verdict: 'failed', checks, outages: [], durationMs: 2000 }, 'a"b', ']]>')
  expect(xml).toContain('<testsuite name="a&#34;b" tests="1" failures="1" errors="0" skipped="0" time="2">')
  expect(xml).toContain(
    '<testcase classname="dns" name="lookup" time="1.5"><failure message="&#60;a b=&#34;c&#34;&#62;&#38;&#10;\\u001b\ufffd😀">',
  )
  expect(xml).toContain('<system-out>]]&#62;</system-out>')
})
