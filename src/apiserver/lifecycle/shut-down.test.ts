import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { testApiServer, type TestApiServer } from '../../client/testdata/api-server.js'
import type { Listening } from '../http/listen.js'
import { shutDown } from './shut-down.js'

describe('an API server that shuts down', () => {
  let clock: VirtualClock
  let api: TestApiServer
  let calls: string[]
  let listening: Listening
  beforeEach(async () => {
    clock = new VirtualClock()
    api = await testApiServer(clock)
    calls = []
    listening = {
      leave: ({ accept }: { accept: boolean }) => void calls.push(accept ? 'leave, accept' : 'leave'),
      close: async () => void calls.push('close'),
    } as Partial<Listening> as Listening
  })
  afterEach(() => api.stop())
  const statusOf = async (path: string) => {
    const jane = api.server.transportOf({})
    return (await jane.request({ method: 'GET', path })).status
  }
  const options = { delayMs: 5_000, sendRetryAfter: false, finishMs: 60_000, graceMs: 1 }

  it('fails /readyz but keeps serving for --shutdown-delay-duration before it drains', async () => {
    const ended = shutDown({ server: api.server, listening, clock }, options)
    await clock.advance(4_000)
    expect([await statusOf('/readyz'), await statusOf('/livez'), await statusOf('/version')]).toEqual([500, 200, 200])
    expect(calls).toEqual([])
    await clock.advance(1_000)
    await ended
    expect(calls).toEqual(['leave', 'close'])
  })

  it('responds with 429 and Retry-After with --shutdown-send-retry-after', async () => {
    const ended = shutDown({ server: api.server, listening, clock }, { ...options, delayMs: 0, sendRetryAfter: true })
    await ended
    expect(calls).toEqual(['leave, accept', 'close'])
    const { status, headers } = await api.server.transportOf({}).request({ method: 'GET', path: '/version' })
    expect([status, headers['retry-after']]).toEqual([429, '5'])
    expect(await statusOf('/livez')).toBe(200)
  })

  it('ends watches between two events', async () => {
    const path = '/api/v1/configmaps?watch=1'
    const { body } = await api.transport.stream({ method: 'GET', path })
    await shutDown({ server: api.server, listening, clock }, { ...options, delayMs: 0 })
    let text = ''
    for await (const chunk of body) text += new TextDecoder().decode(chunk)
    expect(text === '' || text.endsWith('\n')).toBe(true)
  })
})
