import { describe, expect, it, vi } from 'vitest'
import { type Cluster, resources, VirtualClock } from './index.js'
import { configMap, deployment, testCluster } from './testdata/objects.js'

const readyReplicas = async ({ client }: Cluster, name: string) =>
  (await client.resource(resources.deployments).get('default', name)).status?.readyReplicas
const readyStatus = async ({ client }: Cluster, node: string) =>
  (await client.resource(resources.nodes).get('', node)).status?.conditions?.find(({ type }) => type === 'Ready')?.status

describe('several control plane nodes', () => {
  it('serve at once after a crash, and elect a leader only when the Lease has expired', async () => {
    const cluster = await testCluster({ controlPlanes: 3, clock: new VirtualClock() })
    await cluster.advance('3s')
    expect(await cluster.leaders()).toEqual({ controllerManager: 'cp-1', scheduler: 'cp-1' })
    const watched = cluster.client.resource(resources.pods).watch({})[Symbol.asyncIterator]().next()
    const lost = expect(watched).rejects.toMatchObject({ name: 'ConnectionError' })
    await cluster.advance(0)
    await cluster.kill('cp-1')
    await lost
    await cluster.apply(deployment('web'))
    await cluster.advance('10s')
    expect(await readyReplicas(cluster, 'web')).toBeUndefined()
    await cluster.advance('10s')
    expect(await readyReplicas(cluster, 'web')).toBe(2)
    await cluster.start('cp-1')
    await cluster.advance('1m')
    expect(Object.values(await cluster.leaders())).not.toContain('cp-1')
  })

  it('replace a paused leader, which becomes a candidate again', async () => {
    const cluster = await testCluster({ controlPlanes: 2, clock: new VirtualClock() })
    await cluster.pause('cp-1')
    await cluster.advance('20s')
    await cluster.start('cp-1')
    await cluster.advance('20s')
    expect(await cluster.leaders()).toEqual({ controllerManager: 'cp-2', scheduler: 'cp-2' })
    await cluster.kill('cp-2')
    await cluster.apply(deployment('web'))
    await cluster.advance('20s')
    expect([await cluster.leaders(), await readyReplicas(cluster, 'web')]).toEqual([{ controllerManager: 'cp-1', scheduler: 'cp-1' }, 2])
  })
})

it('holds requests while the only API server is paused, fails them while it is down, and keeps the data', async () => {
  const cluster = await testCluster({ clock: new VirtualClock() })
  await cluster.apply(configMap('a'))
  const get = () => cluster.client.resource(resources.configMaps).get('default', 'a')
  await cluster.pause('cp-1')
  const answered = vi.fn()
  const pending = get().then(answered)
  await cluster.advance('1s')
  expect(answered).not.toHaveBeenCalled()
  await cluster.start('cp-1')
  await pending
  await cluster.kill('cp-1')
  await expect(get()).rejects.toMatchObject({ name: 'ConnectionError' })
  await cluster.start('cp-1')
  expect((await get()).data).toEqual({ key: 'value' })
  await expect(cluster.kill('cp-2')).rejects.toThrow('no node named "cp-2". Its nodes include cp-1, node-1.')
  await cluster.pause('cp-1')
})

describe('an idle cluster on a virtual clock', () => {
  it.each([1, 3])(
    'skips most heartbeats of a day with %i control plane nodes, but shows recent ones to every observer',
    async (controlPlanes) => {
      const clock = new VirtualClock()
      const cluster = await testCluster({ clock, controlPlanes })
      await cluster.apply(deployment('web'))
      const lease = () => cluster.client.resource(resources.leases).get('kube-node-lease', 'node-1')
      const heartbeatAges: number[] = []
      const observe = async () => heartbeatAges.push(clock.now() - Date.parse((await lease()).spec?.renewTime ?? ''))
      clock.timer(5 * 3_600_000 + 1, () => void observe())
      const leaders = await cluster.leaders()
      await cluster.advance('24h')
      await observe()
      expect(heartbeatAges.map((ms) => ms <= 11_000)).toEqual([true, true])
      // The node alone would renew its Lease 8,640 times.
      expect(Number((await lease()).metadata.resourceVersion)).toBeLessThan(controlPlanes === 1 ? 2_500 : 8_000)
      expect([await readyStatus(cluster, 'node-1'), await readyReplicas(cluster, 'web'), await cluster.leaders()]).toEqual([
        'True',
        2,
        leaders,
      ])
      expect((await cluster.client.resource(resources.events).list()).items).toEqual([])
    },
  )

  it('still runs a CronJob and notices a failed node on time', async () => {
    const cluster = await testCluster({ clock: new VirtualClock() })
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'x' }] } }
    await cluster.apply({
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: { name: 'nightly' },
      spec: { schedule: '0 3 * * *', timeZone: 'UTC', jobTemplate: { spec: { template } } },
    })
    await cluster.advance('10h')
    expect((await cluster.client.resource(resources.jobs).list()).items).toMatchObject([
      { metadata: { creationTimestamp: '2026-01-01T03:00:00Z' } },
    ])
    await cluster.kill('node-1')
    await cluster.advance('35s')
    expect(await readyStatus(cluster, 'node-1')).toBe('True')
    await cluster.advance('25s')
    expect(await readyStatus(cluster, 'node-1')).toBe('Unknown')
  })
})
