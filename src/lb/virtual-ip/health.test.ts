import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Transport } from '../../client/client.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { bestHealth, type Health, healthOfResponse, Probe, Readiness } from './health.js'
import { defaultTimes } from './testdata/default-times.js'
import { timesOf } from './times.js'

it.each([
  [200, 'ok', 'ready'],
  [500, '[-]etcd failed: reason withheld\n[+]shutdown ok', 'unready'],
  [500, '[-]shutdown failed: reason withheld', 'down'],
  [500, '[-]etcd failed: reason withheld\n[-]informer-sync failed: reason withheld', 'down'],
  [500, '[-]poststarthook/rbac/bootstrap-roles failed: reason withheld', 'down'],
  [503, 'waiting for the store', 'down'],
  [500, '[-]fence failed: this node is fenced', 'fenced'],
])('the response %i %j means %s', (status, text, health) => {
  expect(healthOfResponse(status, text)).toBe(health)
})

it.each([
  { anonymous: 200, user: 401, health: 'ready' },
  { anonymous: 401, user: 200, health: 'ready' },
  { anonymous: 403, user: 401, health: 'unready' },
  { anonymous: 401, user: 'refuses', health: 'unready' },
  { anonymous: 401, user: 'hangs', health: 'silent' },
  { anonymous: 'refuses', user: 200, health: 'down' },
  { anonymous: 'hangs', user: 200, health: 'silent' },
])('a server with $anonymous for anonymous clients and $user for the node is $health', async (server) => {
  const clock = new VirtualClock()
  let open = 0
  const connect = (as: 'anonymous' | 'user') => {
    open++
    const request = async () => {
      if (server[as] === 'refuses') throw new Error('connect ECONNREFUSED')
      return server[as] === 'hangs' ? new Promise(() => undefined) : answer(Number(server[as]), '')
    }
    return { request, close: async () => void open-- } as Transport
  }
  const checked = new Readiness({ clock, connect, timeoutMs: 1_000 }).check()
  await clock.advance(1_000)
  expect(await checked).toBe(server.health)
  expect(open).toBe(server.health === 'ready' ? 1 : 0)
})

it.each<[Health[], Health]>([
  [[], 'down'],
  [['fenced'], 'fenced'],
  [['fenced', 'down'], 'down'],
  [['down', 'silent'], 'silent'],
  [['silent', 'unready'], 'unready'],
  [['unready', 'ready'], 'ready'],
])('the best of %j is %s', (results, best) => {
  expect(bestHealth(results)).toBe(best)
})

it('a check keeps the connection and identity that work, and starts anonymously after a failure', async () => {
  const clock = new VirtualClock()
  const responses = [401, 200, 200, 401, 500, 401, 'refuses', 200]
  const requests: string[] = []
  let connections = 0
  const connect = (as: string) => {
    const connection = ++connections
    const request: Transport['request'] = async ({ method, path }) => {
      requests.push(`${connection} ${as}`)
      const status = responses.shift()
      if (typeof status !== 'number' || `${method} ${path}` !== 'GET /readyz') throw new Error('connect ECONNREFUSED')
      return answer(status, '')
    }
    return { request, close: async () => undefined } as Transport
  }
  const readiness = new Readiness({ clock, connect, timeoutMs: 1_000 })
  await readiness.close()
  for (const health of ['ready', 'ready', 'unready', 'unready', 'ready']) expect(await readiness.check()).toBe(health)
  expect(requests).toEqual(['1 anonymous', '2 user', '2 user', '2 user', '3 anonymous', '3 anonymous', '4 user', '5 anonymous'])
  expect(clock.nextDue()).toBeUndefined()
})

it.each([
  { first: 'ready', tookMs: 0, laterMs: 1_500, health: 'ready' },
  { first: 'ready', tookMs: 0, laterMs: 1_501, health: 'silent' },
  { first: 'ready', tookMs: 2_000, laterMs: 3_500, health: 'ready' },
  { first: 'ready', tookMs: 2_000, laterMs: 3_501, health: 'silent' },
  { first: 'unready', tookMs: 0, laterMs: 8_000, health: 'unready' },
  { first: 'unready', tookMs: 0, laterMs: 8_001, health: 'silent' },
] as const)(
  'a server that was $first after $tookMs ms, and hangs for $laterMs ms, is $health',
  async ({ first, tookMs, laterMs, health }) => {
    const clock = new VirtualClock()
    const times = timesOf(defaultTimes)
    let checks = 0
    const probe = new Probe(() => clock.sleep(checks++ === 0 ? tookMs : 60_000).then(() => first), clock)
    await clock.advance(1_000)
    const early = probe.health(times)
    await clock.advance(tookMs)
    expect(await early).toBe(tookMs === 0 ? first : 'silent')
    expect(probe.readyAtMs).toBe(first === 'ready' ? 1_000 + tookMs : Number.NEGATIVE_INFINITY)
    void probe.health(times)
    await clock.advance(laterMs)
    expect(await probe.health(times)).toBe(health)
    expect(checks).toBe(2)
  },
)
