/** Records failovers of a cluster whose hosts are not visible, with the default timeouts on a virtual clock. */
import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type Cluster, startCluster } from '../../sdk/cluster.js'
import { ApiCache } from '../observe/api-cache.js'
import { type Picture, pictureOf } from '../view/picture.js'
import { FailoverRecorder } from './recorder.js'

let clock: VirtualClock
let cluster: Cluster
let cache: ApiCache
let recorder: FailoverRecorder
let picture: Picture | undefined

beforeEach(async () => {
  clock = new VirtualClock()
  cluster = await startCluster({ clock, nodes: [{ name: 'a' }] })
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'nginx' }] } }
  await cluster.client
    .resource(resources.deployments)
    .create({ metadata: { name: 'web', namespace: 'default' }, spec: { replicas: 2, selector: { matchLabels: { app: 'web' } }, template } })
  cache = new ApiCache(cluster.clientAs({ name: 'viewer', groups: ['system:masters'] }), clock)
  recorder = new FailoverRecorder(undefined)
  picture = undefined
  await observe(15)
  cluster.setNodes([{ name: 'a' }, { name: 'b' }])
  await observe(15)
})

afterEach(async () => {
  await cache.close()
  await cluster.stop()
})

async function observe(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await clock.advance(1_000)
    picture = pictureOf({ nowMs: clock.now(), api: { state: 'available', sinceMs: 0 }, cache, hosts: undefined }, picture)
    recorder.observe(picture)
  }
}

const steps = () => recorder.failovers()[0]?.steps ?? []
const phases = () => steps().map(({ title, phase }) => `${title}: ${phase}`)

it('records nothing when a node joins', () => {
  expect(recorder.failovers()).toEqual([])
})

it('counts down to NotReady and to the eviction, and follows the replacement pods', async () => {
  cluster.setNodes([{ name: 'a', stopped: true }, { name: 'b' }])
  await observe(30)
  expect(phases()).toEqual([
    'a stops sending heartbeats: done',
    'a is marked NotReady: running',
    'Kubernetes evicts 2 pods: upcoming',
    '2 replacement pods become ready: upcoming',
    'a recovers: upcoming',
  ])
  const notReadyDueMs = steps()[1]?.dueAtMs ?? 0
  await observe(40)
  // The controller checks the nodes every 5 seconds.
  expect(((steps()[1]?.endMs ?? 0) - notReadyDueMs) / 1000).toSatisfy((late: number) => late >= 0 && late <= 10)
  const evictionDueMs = steps()[2]?.dueAtMs ?? 0
  await observe(300)
  expect(Math.abs((steps()[2]?.endMs ?? 0) - evictionDueMs)).toBeLessThanOrEqual(1_000)
  expect(phases()).toContain('Kubernetes evicts 2 pods: done')
  cluster.setNodes([{ name: 'a' }, { name: 'b' }])
  await observe(15)
  expect(steps().map(({ phase }) => phase)).toEqual(Array(5).fill('done'))
  expect(recorder.failovers()).toMatchObject([{ endMs: expect.any(Number) }])
})

it('skips the later steps if the node returns in time', async () => {
  cluster.setNodes([{ name: 'a', stopped: true }, { name: 'b' }])
  await observe(30)
  cluster.setNodes([{ name: 'a' }, { name: 'b' }])
  await observe(15)
  expect(phases()).toEqual([
    'a stops sending heartbeats: done',
    'a is marked NotReady: skipped',
    'Kubernetes evicts 2 pods: skipped',
    '2 replacement pods become ready: skipped',
    'a recovers: done',
  ])
})

it('reports the pods of a scale-down as deleted, and expects no replacements', async () => {
  cluster.setNodes([{ name: 'a', stopped: true }, { name: 'b' }])
  await observe(30)
  await cluster.client.resource(resources.deployments).patch('default', 'web', { type: 'merge', body: { spec: { replicas: 0 } } })
  await observe(3)
  expect(phases()).toEqual([
    'a stops sending heartbeats: done',
    '2 pods are deleted before an eviction: done',
    'a is marked NotReady: running',
    'a recovers: upcoming',
  ])
})

it('counts only the other pods as evicted if a user deletes one', async () => {
  cluster.setNodes([{ name: 'a', stopped: true }, { name: 'b' }])
  await observe(30)
  await cluster.client.resource(resources.pods).delete('default', cache.podsOn('a')[0]?.metadata.name ?? '')
  await observe(5)
  const eviction = { title: 'Kubernetes evicts 1 pod', detail: '1 pod is deleted before an eviction.' }
  expect(steps()).toContainEqual(expect.objectContaining({ ...eviction, phase: 'upcoming' }))
  await observe(345)
  expect(steps()).toContainEqual(expect.objectContaining({ ...eviction, phase: 'done' }))
  expect(phases()).toContain('2 replacement pods become ready: done')
})

it('reports a leader that releases its Lease, and its successor', async () => {
  const leases = cluster.client.resource(resources.leases)
  const hold = (holderIdentity: string) =>
    leases.patch('kube-system', 'kube-scheduler', { type: 'merge', body: { spec: { holderIdentity } } })
  const renewTime = new Date(clock.now()).toISOString().replace('Z', '000Z')
  await leases.create({
    metadata: { namespace: 'kube-system', name: 'kube-scheduler' },
    spec: { holderIdentity: 'a_1', leaseDurationSeconds: 15, renewTime },
  })
  await observe(1)
  await hold('')
  await observe(2)
  await hold('b_1')
  await observe(1)
  expect(steps()).toMatchObject([
    { title: 'The leader releases the kube-scheduler Lease', phase: 'done' },
    { detail: 'b holds the Lease.', startMs: clock.now() - 2_000, endMs: clock.now(), setting: { isAssumed: true } },
  ])
})

it('counts the failed requests that revealed an outage', () => {
  const nowMs = clock.now()
  recorder.addRequest({ atMs: nowMs - 3_000, tookMs: 5, outcome: 'ok' })
  recorder.addRequest({ atMs: nowMs - 2_000, tookMs: 5, outcome: 'failed' })
  recorder.addRequest({ atMs: nowMs - 1_000, tookMs: 5, outcome: 'failed' })
  recorder.observe(pictureOf({ nowMs, api: { state: 'down', sinceMs: nowMs - 2_000, error: 'refused' }, cache, hosts: undefined }, picture))
  expect(recorder.failovers()).toMatchObject([{ title: 'The API is unavailable', requests: { total: 2, failed: 2 } }])
})
