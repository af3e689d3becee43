/** A copy continues the schedules, deadlines and autoscalers of its source from the moment that it starts. */
import { describe, expect, it, onTestFinished } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { resources } from '../client/resources.js'
import { fileWith } from '../copy/read/testdata/files.js'
import { exportOf, stored } from '../copy/testdata/exports.js'
import { startCluster } from './cluster.js'

const shop = { namespace: 'shop' }
const source = exportOf('eks')
const merge = (body: object) => ({ type: 'merge', body }) as const

async function copyOf(items: object[], startsAt = '2027-03-01T08:01:00Z') {
  const from = fileWith({ apiVersion: 'v1', kind: 'List', items })
  const cluster = await startCluster({ from, clock: new VirtualClock(Date.parse(startsAt)) })
  onTestFinished(() => cluster.stop())
  return cluster
}

describe.each(['2027-03-01T08:01:00Z', '2020-03-01T08:01:00Z'])('a copy that starts at %s', (startsAt) => {
  it('runs a CronJob on schedule, without the runs that it missed', async () => {
    const { client, advance } = await copyOf(source, startsAt)
    const jobs = async () => (await client.resource(resources.jobs).list()).items.map(({ metadata }) => metadata.name)
    await advance('3m')
    expect(await jobs()).toEqual(['report-1'])
    await advance('90s')
    expect(await jobs()).toEqual(['report-1', `report-${Date.parse(startsAt) / 60_000 + 4}`])
  })

  it('gives deadlines and TTLs the time that they had left', async () => {
    // The export's latest time is 12:00, so each object has two minutes left.
    const [startTime, finishTime] = ['2026-06-01T11:00:00Z', '2026-06-01T12:00:00Z']
    const limited = source.map((object) => {
      if (object.metadata.name !== 'report-1' && object.metadata.name !== 'unready') return object
      return { ...object, spec: { ...object.spec, activeDeadlineSeconds: 3720 }, status: { ...object.status, startTime } }
    })
    const spec = { ...source.find(({ kind }) => kind === 'Job').spec, ttlSecondsAfterFinished: 120 }
    const conditions = [{ type: 'Complete', status: 'True', lastTransitionTime: finishTime }]
    const done = stored('batch/v1/Job', { ...shop, name: 'done' }, { spec, status: { conditions } })
    const { client, advance } = await copyOf([...limited, done], startsAt)
    const states = async () => {
      const { items } = await client.resource(resources.jobs).list()
      const pod = await client.resource(resources.pods).get('shop', 'unready')
      return [...items.map(({ metadata, status }) => [metadata.name, status?.conditions?.[0]?.reason]), pod.status?.reason]
    }
    await advance('110s')
    expect(await states()).toEqual([['done', undefined], ['report-1', undefined], undefined])
    await advance('20s')
    expect(await states()).toEqual([['report-1', 'DeadlineExceeded'], 'DeadlineExceeded'])
  })
})

describe('a copied autoscaler', () => {
  async function start(status?: object) {
    const items = source.map((object) => (object.kind === 'HorizontalPodAutoscaler' ? { ...object, status } : object))
    const { client, advance } = await copyOf(items)
    const deployments = client.resource(resources.deployments)
    return {
      client,
      deployments,
      autoscalers: client.resource(resources.horizontalPodAutoscalers),
      async replicasAfter(time: string) {
        await advance(time)
        return (await deployments.get('shop', 'web')).spec?.replicas
      },
    }
  }
  const using = (cpu: string) => ({ metadata: { annotations: { 'sim.quorate.dev/cpu': cpu } } })

  it("keeps its source's status until its target is scaled, and enforces its limits", async () => {
    const status = { currentReplicas: 2, desiredReplicas: 2 }
    const { autoscalers, deployments, replicasAfter } = await start(status)
    expect(await replicasAfter('7m')).toBe(2)
    expect((await autoscalers.get('shop', 'web')).status).toEqual({ ...status, currentMetrics: null })
    await deployments.patch('shop', 'web', merge({ spec: { replicas: 3 } }))
    expect(await replicasAfter('1m')).toBe(3)
    expect((await autoscalers.get('shop', 'web')).status?.currentReplicas).toBe(3)
    await deployments.patch('shop', 'web', merge({ spec: { replicas: 10 } }))
    expect(await replicasAfter('30s')).toBe(9)
  })

  it('follows scripted usage up and down', async () => {
    const { deployments, replicasAfter } = await start()
    await deployments.patch('shop', 'web', merge({ spec: { template: using('200m') } }))
    expect(await replicasAfter('8m')).toBe(9)
    await deployments.patch('shop', 'web', merge({ spec: { template: using('1m') } }))
    expect(await replicasAfter('8m')).toBe(1)
  })

  it('does not scale down for running pods that are annotated, and so keep the default usage', async () => {
    const { client, replicasAfter } = await start()
    for (const name of ['web-7d9-1', 'web-7d9-2']) await client.resource(resources.pods).patch('shop', name, merge(using('300m')))
    expect(await replicasAfter('7m')).toBe(2)
  })

  it('does not scale down on the default usage after its spec changes', async () => {
    const { autoscalers, replicasAfter } = await start()
    await autoscalers.patch('shop', 'web', merge({ spec: { maxReplicas: 20 } }))
    expect(await replicasAfter('7m')).toBe(2)
    const { status } = await autoscalers.get('shop', 'web')
    expect(status?.conditions).toContainEqual(expect.objectContaining({ reason: 'LoadUnknown' }))
  })
})
