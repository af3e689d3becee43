import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Transport } from '../../client/client.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { checkNewClient, NewClientProbe, type Verdict } from './new-client.js'
import { defaultTimes } from './testdata/default-times.js'
import { timesOf } from './times.js'

const times = timesOf(defaultTimes)

it.each([
  [200, 'accepted'],
  [401, 'rejected'],
  [403, 'rejected'],
  ['a failed handshake', 'rejected'],
  [429, 'unknown'],
  [503, 'unknown'],
  ['no response', 'unknown'],
  ['an unreadable kubeconfig', 'unknown'],
])('a new client with %s is %s, and leaves no connection open', async (outcome, verdict) => {
  const clock = new VirtualClock()
  let open = 0
  const request: Transport['request'] = async ({ method, path }) => {
    if (outcome === 'a failed handshake') throw new Error('certificate has expired')
    if (outcome === 'no response') return new Promise(() => undefined)
    return answer(`${method} ${path}` === 'GET /api' ? Number(outcome) : 404, '')
  }
  const connect = () => {
    if (outcome === 'an unreadable kubeconfig') throw new Error('ENOENT')
    open++
    return { request, close: async () => void open-- } as Transport
  }
  const checked = checkNewClient({ clock, connect, timeoutMs: 1_000 })
  if (outcome === 'no response') await clock.advance(1_000)
  expect(await checked).toBe(verdict)
  expect(open).toBe(0)
  expect(clock.nextDue()).toBeUndefined()
})

it.each<[Verdict, number]>([
  ['accepted', 4_000],
  ['rejected', 1_500],
  ['unknown', 1_500],
])('the result %s is checked again after %i ms, and expires without a check', async (verdict, intervalMs) => {
  const clock = new VirtualClock()
  const checkedAtMs: number[] = []
  const probe = new NewClientProbe(async () => {
    checkedAtMs.push(clock.monotonic())
    return verdict
  }, clock)
  expect(probe.verdict(times)).toBe('unknown')
  for (const waitMs of [intervalMs - 1, 1, 7_999]) {
    probe.refresh(times)
    await clock.advance(waitMs)
  }
  expect(checkedAtMs).toEqual([0, intervalMs])
  expect(probe.verdict(times)).toBe(verdict)
  await clock.advance(1)
  expect(probe.verdict(times)).toBe('unknown')
})
