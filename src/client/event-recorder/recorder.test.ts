import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Event } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { ActionRecorder } from '../event-recorder.js'
import { resources } from '../resources.js'
import { restClient } from '../rest-client.js'
import { type TestApiServer, testApiServer } from '../testdata/api-server.js'
import { FaultyTransport } from '../testdata/faulty-transport.js'
import { actionRecorder, eventRecorder } from './recorder.js'

const about = (name: string) => ({
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  metadata: { name, namespace: 'default', uid: `uid-${name}`, resourceVersion: '7' },
})

describe('event recorder', () => {
  let clock: VirtualClock
  let api: TestApiServer
  let transport: FaultyTransport
  let warnings: unknown[]
  let ending: AbortController
  beforeEach(async () => {
    warnings = []
    ending = new AbortController()
    clock = new VirtualClock()
    api = await testApiServer(clock)
    transport = new FaultyTransport(api.transport)
  })
  afterEach(() => api.stop())

  const options = (component: string) => ({
    client: restClient(transport),
    clock,
    random: seededRandom(1),
    logger: { ...silentLogger, warn: (...entry: unknown[]) => void warnings.push(entry) },
    signal: ending.signal,
    component,
  })
  const recorder = () => eventRecorder(options('replicaset-controller'))
  const scheduler = () => actionRecorder({ ...options('default-scheduler'), host: 'cp-1' })
  const reject = (events: ActionRecorder, name = 'web', message = 'no nodes') =>
    events.event(about(name), 'Warning', 'FailedScheduling', message, { action: 'Scheduling' })
  const written = async (): Promise<Event[]> => {
    await clock.advance(1_000)
    return (await api.client.resource<Event>(resources.events).list({ namespace: 'default' })).items
  }

  it('records the source, message and object, and names the event after the object and the time', async () => {
    recorder().event(about('web'), 'Normal', 'SuccessfulCreate', 'Created pod: web-1')
    const [event] = await written()
    expect(event).toMatchObject({
      involvedObject: {
        apiVersion: 'apps/v1',
        kind: 'ReplicaSet',
        namespace: 'default',
        name: 'web',
        uid: 'uid-web',
        resourceVersion: '7',
      },
      type: 'Normal',
      reason: 'SuccessfulCreate',
      message: 'Created pod: web-1',
      count: 1,
      source: { component: 'replicaset-controller' },
      reportingComponent: 'replicaset-controller',
    })
    expect(event?.metadata.name).toMatch(/^web\.[0-9a-f]{16}$/)
  })

  it('records the action, and records repeats as a series with the first message', async () => {
    const events = scheduler()
    for (const message of ['first', 'second', 'third'])
      events.event(about('web'), 'Warning', 'FailedScheduling', message, { action: 'Scheduling' })
    const [event, ...others] = await written()
    expect(others).toEqual([])
    expect(event).toMatchObject({
      message: 'first',
      action: 'Scheduling',
      series: { count: 2 },
      reportingComponent: 'default-scheduler',
      reportingInstance: 'default-scheduler-cp-1',
    })
    expect(event?.count).toBeUndefined()
  })

  it('increments the count of a repeated event', async () => {
    const events = recorder()
    events.event(about('web'), 'Warning', 'FailedCreate', 'quota')
    await clock.advance(5_000)
    events.event(about('web'), 'Warning', 'FailedCreate', 'quota')
    await clock.advance(5_000)
    events.event(about('web'), 'Warning', 'FailedCreate', 'quota')
    const all = await written()
    expect(all).toHaveLength(1)
    expect(all[0]).toMatchObject({ count: 3, firstTimestamp: '2026-01-01T00:00:00Z', lastTimestamp: '2026-01-01T00:00:10Z' })
  })

  it('combines similar events from the tenth different message', async () => {
    const events = recorder()
    for (let i = 1; i <= 12; i++) events.event(about('web'), 'Normal', 'SuccessfulCreate', `Created pod: web-${i}`)
    const all = await written()
    expect(all).toHaveLength(10)
    const combined = all.find((event) => event.message?.startsWith('(combined from similar events): '))
    expect(combined).toMatchObject({ count: 3, message: '(combined from similar events): Created pod: web-12' })
  })

  it('limits each object to a burst of 25 events, then one every five minutes', async () => {
    const events = recorder()
    for (let i = 0; i < 40; i++) events.event(about('web'), 'Normal', `Reason${i}`, 'x')
    events.event(about('other'), 'Normal', 'Reason', 'x')
    expect(await written()).toHaveLength(26)
    await clock.advance(300_000)
    events.event(about('web'), 'Normal', 'Late', 'x')
    events.event(about('web'), 'Normal', 'TooSoon', 'x')
    expect((await written()).filter((event) => event.reason === 'Late' || event.reason === 'TooSoon')).toHaveLength(1)
  })

  it('recreates a deleted event with its count', async () => {
    const events = recorder()
    events.event(about('web'), 'Normal', 'Said', 'x')
    const [first] = await written()
    await api.client.resource(resources.events).delete('default', first?.metadata.name ?? '')
    events.event(about('web'), 'Normal', 'Said', 'x')
    expect(await written()).toMatchObject([{ count: 2 }])
  })

  it('retries while the server is down, and never throws', async () => {
    const events = recorder()
    transport.down = true
    events.event(about('web'), 'Normal', 'Said', 'x')
    await clock.advance(25_000)
    transport.down = false
    await clock.advance(10_000)
    expect(await written()).toMatchObject([{ reason: 'Said', count: 1 }])
  })

  it('drops events only while its queue is full', async () => {
    const events = recorder()
    for (let i = 0; i < 1_500; i++) events.event(about(`web-${i}`), 'Normal', 'Said', 'x')
    expect(await written()).toHaveLength(1_000)
    expect(warnings).toEqual([['Dropped events because the write queue was full', { count: 500 }]])
    events.event(about('later'), 'Normal', 'Said', 'x')
    expect(await written()).toHaveLength(1_001)
  })

  it('logs dropped events while its writes still fail', async () => {
    const events = recorder()
    transport.down = true

    for (let i = 0; i < 1_001; i++) events.event(about(`web-${i}`), 'Normal', 'Said', 'x')
    await clock.advance(10_000)

    expect(warnings).toEqual([['Dropped events because the write queue was full', { count: 1 }]])
  })

  it('logs the events that a shutdown drops', async () => {
    const events = scheduler()
    for (const name of ['a', 'b', 'c']) reject(events, name)

    ending.abort()

    expect(await written()).toEqual([])
    expect(warnings).toEqual([['Dropped events because the component stopped', { count: 3 }]])
  })

  it('writes a warning after normal events have used up their burst', async () => {
    const events = recorder()
    for (let i = 0; i < 30; i++) events.event(about('web'), 'Normal', 'SuccessfulCreate', 'x')

    events.event(about('web'), 'Warning', 'FailedCreate', 'quota')

    expect(await written()).toMatchObject([{ count: 25 }, { reason: 'FailedCreate' }])
  })

  it('combines similar events across containers, but counts repeats for each container', async () => {
    const events = recorder()

    for (let i = 0; i < 12; i++) events.event(about('similar'), 'Normal', 'Started', `c${i}`, `spec.containers{c${i}}`)
    for (let i = 0; i < 2; i++) events.event(about('same'), 'Normal', 'Pulled', 'x', `spec.containers{c${i}}`)

    const all = await written()
    expect(all.filter(({ reason }) => reason === 'Started')).toHaveLength(10)
    expect(all.filter(({ reason }) => reason === 'Pulled')).toHaveLength(2)
  })

  it('keeps the events of two components about one object in the same millisecond', async () => {
    reject(scheduler())
    recorder().event(about('web'), 'Normal', 'Said', 'x')

    expect(await written()).toHaveLength(2)
  })

  it('writes a burst of 5,000 events with an action, and still finds the series of the first', async () => {
    const events = scheduler()

    for (let i = 0; i < 5_000; i++) reject(events, `web-${i}`)
    reject(events, 'web-0')

    const all = await written()
    expect(all).toHaveLength(5_000)
    expect(all[0]?.series?.count).toBe(2)
  })

  it('writes the final count of a series, and then starts a new event', async () => {
    const events = scheduler()
    for (let i = 0; i < 5; i++) reject(events)

    await clock.advance(12 * 60_000)
    reject(events)

    expect((await written()).map(({ series }) => series)).toEqual([
      { count: 5, lastObservedTime: '2026-01-01T00:00:00.000000Z' },
      undefined,
    ])
  })

  it('refreshes a series that continues for 30 minutes', async () => {
    const events = scheduler()

    for (let minute = 0; minute < 30; minute++) {
      reject(events)
      await clock.advance(60_000)
    }

    expect(await written()).toMatchObject([{ series: { count: 30 } }])
  })

  it('shortens a message to the 1,024 bytes that an event with an action can have', async () => {
    reject(scheduler(), 'web', 'é'.repeat(600))

    expect(await written()).toMatchObject([{ message: `${'é'.repeat(510)} ...` }])
  })

  it('gives a valid name to an event about an object with the longest name', async () => {
    reject(scheduler(), 'a'.repeat(253))

    expect((await written())[0]?.metadata.name).toMatch(/^[0-9a-f-]{36}$/)
  })

  it('records the related object and the profile', async () => {
    scheduler().event(about('low'), 'Normal', 'Preempted', 'x', { action: 'Preempting', related: about('high'), component: 'batch' })

    expect(await written()).toMatchObject([{ related: { name: 'high' }, reportingComponent: 'batch', reportingInstance: 'batch-cp-1' }])
  })
})
