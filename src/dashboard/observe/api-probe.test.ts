import { expect, it, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client, TransportRequest } from '../../client/client.js'
import { ApiProbe } from './api-probe.js'

/** Each entry is the status of one response. A request after the last entry hangs. */
function probeOf(statuses: number[]) {
  const clock = new VirtualClock()
  const raw = () =>
    statuses.length > 0 ? Promise.resolve({ status: statuses.shift(), body: new Uint8Array() }) : new Promise(() => undefined)
  const onRecovery = vi.fn()
  const probe = new ApiProbe({ client: { raw } as unknown as Client, clock, mayWrite: false, onSample: () => undefined, onRecovery })
  return { clock, probe, onRecovery }
}

it('reports the API as down only after two failures in a row, and as available after one response', async () => {
  const { clock, probe, onRecovery } = probeOf([200, 503, 200, 503, 503, 429])
  const states = []
  for (const ms of [0, 1_000, 1_000, 1_000, 1_000, 1_000]) {
    await clock.advance(ms)
    states.push(probe.view.state)
  }
  expect(states).toEqual(['available', 'available', 'available', 'available', 'down', 'available'])
  expect(onRecovery).toHaveBeenCalledTimes(2)
})

it('dates an outage from its first request if the server hangs', async () => {
  const { clock, probe } = probeOf([200])
  const startMs = clock.now()
  await clock.advance(7_000)
  expect(probe.view).toEqual({ state: 'down', sinceMs: startMs + 1_000, error: 'no response within 3 s' })
})

/** The server stores the writes one after another, and finishes even those that the client has abandoned. */
function probeOfSlowStore(commitMs: number) {
  const clock = new VirtualClock()
  const store = { commitMs, signals: [] as (AbortSignal | undefined)[] }
  let queue = Promise.resolve()
  const raw = async ({ signal }: TransportRequest) => {
    store.signals.push(signal)
    queue = queue.then(() => clock.sleep(store.commitMs))
    await queue
    return { status: 200, body: new Uint8Array() }
  }
  const ignore = () => undefined
  const probe = new ApiProbe({ client: { raw } as unknown as Client, clock, mayWrite: true, onSample: ignore, onRecovery: ignore })
  const pass = async (seconds: number) => {
    for (let step = 0; step < seconds * 10; step++) await clock.advance(100)
  }
  return { probe, store, pass }
}

it('reports a store that is slower than its own interval as slow, not as down', async () => {
  const { probe, pass } = probeOfSlowStore(1_000)
  await pass(60)
  expect(probe.view.state).toBe('available')
  expect(new Set(probe.samples.map(({ outcome }) => outcome))).toEqual(new Set(['slow']))
})

it('cancels the writes that time out, and recovers when the store does', async () => {
  const { probe, store, pass } = probeOfSlowStore(4_000)
  await pass(10)
  expect(probe.view.state).toBe('down')
  expect(store.signals.map((signal) => signal?.aborted)).toEqual([true, true, true, false])
  store.commitMs = 10
  await pass(4)
  expect(probe.view.state).toBe('available')
})
