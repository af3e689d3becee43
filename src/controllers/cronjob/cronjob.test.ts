import { afterEach, describe, expect, it } from 'vitest'
import type { CronJob, Job } from '../../api/types/batch-v1.js'
import type { Event } from '../../api/types/core-v1.js'
import { timestamp } from '../../base/clock.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { cronJobController } from './cronjob.js'

const minute = 60_000

describe('cronjob-controller', () => {
  let running: TestControllers | undefined
  afterEach(() => running?.stop())

  async function start(spec: Partial<CronJob['spec']>) {
    const clock = new VirtualClock(Date.UTC(2026, 0, 1, 0, 0, 30))
    const made = await runTestControllers({ controllers: [cronJobController()], clock })
    running = made
    const cronJobs = made.client.resource<CronJob>(resources.cronJobs)
    const jobs = made.client.resource<Job>(resources.jobs)
    const template = { spec: { containers: [{ name: 'c', image: 'one' }], restartPolicy: 'Never' } }
    await cronJobs.create({
      metadata: { name: 'c', namespace: 'default' },
      spec: { schedule: '* * * * *', jobTemplate: { spec: { template } }, ...spec },
    } as CronJob)
    await made.settled()
    const list = async () => (await made.list<Job>(resources.jobs, 'default')).map((job) => job.metadata.name ?? '').sort()
    return {
      ...made,
      clock,
      cronJobs,
      jobs,
      list,
      read: () => cronJobs.get('default', 'c'),
      said: async (reason: string) =>
        (await made.list<Event>(resources.events, 'default')).filter((event) => event.reason === reason).length,
      async pass(ms: number) {
        await clock.advance(ms)
        await made.settled()
      },
      async finish(name: string, type: 'Complete' | 'Failed') {
        const job = await jobs.get('default', name)
        const now = timestamp(clock.now())
        const before = type === 'Complete' ? 'SuccessCriteriaMet' : 'FailureTarget'
        const condition = (kind: string) => ({ type: kind, status: 'True', lastTransitionTime: now })
        await jobs.updateStatus({
          ...job,
          status: {
            startTime: now,
            conditions: [condition(before), condition(type)],
            ...(type === 'Complete' ? { completionTime: now } : {}),
          },
        })
        await made.settled()
      },
    }
  }
  const name = (minutes: number) => `c-${Date.UTC(2026, 0, 1) / minute + minutes}`

  it('creates a Job at each scheduled time and lists running Jobs in status.active', async () => {
    const { pass, list, read, finish, clock } = await start({})
    await pass(29_000)
    expect(await list()).toEqual([])
    await pass(2_000)
    expect(await list()).toEqual([name(1)])
    expect((await read()).status).toMatchObject({ active: [{ kind: 'Job', name: name(1) }], lastScheduleTime: '2026-01-01T00:01:00Z' })
    await pass(minute)
    expect((await read()).status?.active?.map((each) => each.name)).toEqual([name(1), name(2)])
    await finish(name(1), 'Complete')
    const { status } = await read()
    expect(status?.active?.map((each) => each.name)).toEqual([name(2)])
    expect(status?.lastSuccessfulTime).toBe(timestamp(clock.now()))
  })

  it('Forbid prevents concurrent Jobs', async () => {
    const { pass, list, finish } = await start({ concurrencyPolicy: 'Forbid' })
    await pass(2 * minute)
    expect(await list()).toEqual([name(1)])
    await finish(name(1), 'Complete')
    // The missed run starts as soon as the first Job finishes.
    expect(await list()).toEqual([name(1), name(2)])
  })

  it('Replace deletes the Job that runs', async () => {
    const { pass, list, read } = await start({ concurrencyPolicy: 'Replace' })
    await pass(minute)
    await pass(minute)
    expect(await list()).toEqual([name(2)])
    expect((await read()).status?.active?.map((each) => each.name)).toEqual([name(2)])
  })

  it('creates no Jobs while suspended, and only the latest missed one after resuming', async () => {
    const { pass, list, cronJobs } = await start({ suspend: true })
    await pass(10 * minute)
    expect(await list()).toEqual([])
    await cronJobs.patch('default', 'c', { type: 'merge', body: { spec: { suspend: false } } })
    await pass(0)
    expect(await list()).toEqual([name(10)])
  })

  it('enforces the history limits', async () => {
    const { pass, list, finish, said } = await start({ successfulJobsHistoryLimit: 1, failedJobsHistoryLimit: 0 })
    for (let i = 1; i <= 3; i++) {
      await pass(minute)
      await finish(name(i), i === 3 ? 'Failed' : 'Complete')
    }
    expect(await list()).toEqual([name(2)])
    // The failed Job was deleted immediately, so it has only a SuccessfulDelete event.
    expect(await said('SawCompletedJob')).toBe(2)
    expect(await said('SuccessfulDelete')).toBe(2)
  })

  it('starts a changed schedule at its next run time', async () => {
    const { pass, list, cronJobs } = await start({ schedule: '0 0 1 6 *' })
    await pass(5 * minute)
    await cronJobs.patch('default', 'c', { type: 'merge', body: { spec: { schedule: '*/2 * * * *' } } })
    await pass(0)
    expect(await list()).toEqual([])
    await pass(minute)
    expect(await list()).toEqual([name(6)])
  })

  it('creates no Job for a schedule that never fires', async () => {
    const { list, pass } = await start({ schedule: '0 0 31 2 *' })
    await pass(minute)
    expect(await list()).toEqual([])
  })
})
