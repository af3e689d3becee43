import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Transport } from '../../client/client.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { healthOfResponse, Readiness } from './health.js'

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
  { anonymous: 403, user: 401, health: 'down' },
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
