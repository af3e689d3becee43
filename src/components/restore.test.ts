import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Node, Pod, PodSpec } from '../api/types/core-v1.js'
import { simulationPrefix } from '../api/well-known.js'
import { silentLogger } from '../base/logger.js'
import { seededRandom } from '../base/random.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import { startControllerManager } from '../controllers/manager/manager.js'
import { defaultControllerOptions } from '../controllers/options.js'
import { makeControllers } from '../controllers/registry.js'
import { staticPodOf } from '../kubelet/files/static-pod.js'
import { startFleet } from '../kubelet/fleet/fleet.js'
import { describeNode } from '../kubelet/fleet/fleet-node.js'
import { type Kubelet, startKubelet } from '../kubelet/kubelet.js'
import { SimRuntime } from '../kubelet/runtimes/sim/sim-runtime.js'
import { defaultConfig } from '../scheduler/config/config.js'
import { runScheduler } from '../scheduler/scheduler.js'
import { RestorableApi } from './testdata/restorable-api.js'

const identity = { kubeletVersion: 'v1', runtimeVersion: 'sim://0', architecture: 'amd64' }
const spec: PodSpec = {
  automountServiceAccountToken: false,
  containers: [{ name: 'main', image: 'app:1' }],
  tolerations: [{ operator: 'Exists' }],
}
const metadata = (name: string) => ({ name, namespace: 'default' })

let clock: VirtualClock
let api: RestorableApi
let stops: (() => unknown)[]

const deps = () => ({ clock, random: seededRandom(2), logger: silentLogger, client: restClient(api.wire) })
const pods = () => api.client.resource<Pod>(resources.pods)
const nodes = () => api.client.resource<Node>(resources.nodes)
const statusOf = async (name: string) => (await pods().get('default', name)).status

async function pass(seconds: number): Promise<void> {
  for (let step = 0; step < seconds * 4; step++) await clock.advance(250)
}

function runKubelet(): Kubelet {
  const runtime = new SimRuntime({ clock, version: '0' })
  const kubelet = startKubelet({ ...deps(), runtime, node: describeNode({ name: 'n1' }, identity) })
  stops.push(() => kubelet.stop())
  return kubelet
}

function runFleet(): void {
  const fleet = startFleet({ ...deps(), identity, version: '0', nodes: [{ name: 'n1' }] })
  stops.push(() => fleet.stop())
}

function runControlPlane(): void {
  const ending = new AbortController()
  runScheduler({ ...deps(), events: { event: () => undefined }, config: defaultConfig, signal: ending.signal })
  const controllers = () => makeControllers(new Set(['cronjob-controller']), defaultControllerOptions)
  const manager = startControllerManager({ ...deps(), makeControllers: controllers, shutdownTimeoutMs: 0 })
  stops.push(
    () => ending.abort(),
    () => manager.stop({ crash: true }),
  )
}

beforeEach(async () => {
  clock = new VirtualClock()
  api = await RestorableApi.start(clock)
  stops = []
  await api.client.resource(resources.serviceAccounts).create({ metadata: metadata('default') })
})

afterEach(async () => {
  for (const stop of stops) await stop()
  await api.stop()
})

const nodeAgents = [
  { agent: 'a kubelet', run: runKubelet },
  { agent: 'a fleet', run: runFleet },
]

describe.each(['lower', 'reused', 'bumped'] as const)('after a restore with a %s revision', (revision) => {
  describe.each(nodeAgents)('$agent', ({ run }) => {
    it('reports running and finished pods again, without restarting them', async () => {
      run()
      const annotations = { [`${simulationPrefix}start-delay`]: '3s' }
      await pods().create({ metadata: { ...metadata('web'), annotations }, spec: { ...spec, nodeName: 'n1' } })
      await pods().create({
        metadata: { ...metadata('task'), annotations: { ...annotations, [`${simulationPrefix}exit-after`]: '1s' } },
        spec: { ...spec, nodeName: 'n1', restartPolicy: 'Never' },
      })
      await pass(1)
      expect((await statusOf('web'))?.containerStatuses?.[0]?.state?.waiting?.reason).toBe('ContainerCreating')
      const snapshot = api.snapshot()
      await pass(6)
      const reported = [await statusOf('web'), await statusOf('task')]
      expect(reported.map((status) => status?.phase)).toEqual(['Running', 'Succeeded'])
      await api.restore(snapshot, revision)
      await pass(10)
      expect([await statusOf('web'), await statusOf('task')]).toEqual(reported)
    })

    it('runs a pod whose deletion was undone, and deletes a pod whose removal was undone', async () => {
      run()
      const annotations = { [`${simulationPrefix}stop-after`]: '3s' }
      for (const name of ['kept', 'removed'])
        await pods().create({ metadata: { ...metadata(name), annotations }, spec: { ...spec, nodeName: 'n1' } })
      await pass(1)
      await pods().delete('default', 'removed')
      const snapshot = api.snapshot()
      await pass(4)
      await pods().delete('default', 'kept')
      await pass(1)
      await api.restore(snapshot, revision)
      await pass(15)
      const { items } = await pods().list()
      expect(items.map((pod) => [pod.metadata.name, pod.status?.phase])).toEqual([['kept', 'Running']])
      // Only a container that the node still runs takes the time of `stop-after`.
      await pods().delete('default', 'kept')
      await pass(1)
      expect((await pods().list()).items).toHaveLength(1)
    })

    it('registers a node that the snapshot lacks, and renews its Lease', async () => {
      const snapshot = api.snapshot()
      run()
      await pass(1)
      await api.restore(snapshot, revision)
      await pass(10)
      const { uid } = (await nodes().get('', 'n1')).metadata
      const lease = await api.client.resource(resources.leases).get('kube-node-lease', 'n1')
      expect(lease.metadata.ownerReferences?.[0]?.uid).toBe(uid)
    })

    it("reports the node's status again", async () => {
      await nodes().create({ metadata: { name: 'n1' } })
      run()
      await pass(1)
      const { status } = await nodes().get('', 'n1')
      await nodes().patch('', 'n1', { type: 'merge', body: { status: { nodeInfo: { kubeletVersion: 'v0' } } } }, { subresource: 'status' })
      const snapshot = api.snapshot()
      await nodes().patch('', 'n1', { type: 'merge', body: { status } }, { subresource: 'status' })
      await pass(1)
      await api.restore(snapshot, revision)
      await pass(10)
      expect((await nodes().get('', 'n1')).status?.nodeInfo).toEqual(status?.nodeInfo)
    })
  })

  it('a kubelet reports its mirror pods and its CSINode again', async () => {
    await nodes().create({ metadata: { name: 'n1' } })
    const snapshot = api.snapshot()
    const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: metadata('static'), spec })
    runKubelet().setStaticPods([staticPodOf(manifest, { nodeName: 'n1', file: 'static.yaml', seenAtMs: clock.now() })])
    await pass(1)
    await api.restore(snapshot, revision)
    await pass(10)
    expect((await statusOf('static-n1'))?.phase).toBe('Running')
    const csiNode = await api.client.resource(resources.csiNodes).get('', 'n1')
    expect(csiNode.metadata.ownerReferences?.[0]?.uid).toBe((await nodes().get('', 'n1')).metadata.uid)
  })

  it('the CronJob controller forgets a run that was lost', async () => {
    const jobTemplate = { spec: { template: { spec: { ...spec, restartPolicy: 'Never' as const } } } }
    await api.client.resource(resources.cronJobs).create({ metadata: metadata('report'), spec: { schedule: '* * * * *', jobTemplate } })
    const snapshot = api.snapshot()
    const jobs = async () => (await api.client.resource(resources.jobs).list()).items
    runControlPlane()
    await pass(1)
    await clock.advance(60_000)
    expect(await jobs()).toHaveLength(1)
    await api.restore(snapshot, revision)
    await pass(10)
    expect(await jobs()).toHaveLength(1)
  })

  it('the scheduler frees the resources of a pod whose binding was lost', async () => {
    const allocatable = { pods: '1', cpu: '1', memory: '1Gi' }
    await nodes().create({ metadata: { name: 'small' }, status: { allocatable, capacity: allocatable } })
    await pods().create({ metadata: metadata('web'), spec })
    const snapshot = api.snapshot()
    runControlPlane()
    await pass(1)
    await api.restore(snapshot, revision)
    await pass(10)
    expect((await pods().get('default', 'web')).spec?.nodeName).toBe('small')
  })

  it('the scheduler binds an assumed pod again whose binding it never saw', async () => {
    runFleet()
    await pods().create({ metadata: metadata('web'), spec })
    await pass(1)
    const snapshot = api.snapshot()
    api.wire.intercept = ({ path }) => {
      if (!path.includes('/binding')) return undefined
      api.wire.cut()
      api.wire.down = true
      return undefined
    }
    runControlPlane()
    await pass(1)
    expect((await pods().get('default', 'web')).spec?.nodeName).toBe('n1')
    api.wire.intercept = () => undefined
    await api.restore(snapshot, revision)
    await pass(15)
    expect((await statusOf('web'))?.phase).toBe('Running')
  })
})

it.each(nodeAgents)('$agent does not register a node again that was deleted during an outage', async ({ run }) => {
  run()
  await pass(1)
  api.wire.down = true
  api.wire.cut()
  await nodes().delete('', 'n1')
  await pass(1)
  api.wire.down = false
  await pass(10)
  expect((await nodes().list()).items).toEqual([])
})
