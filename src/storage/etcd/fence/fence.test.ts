/** The fence and its effect on calls, against simulated members on a virtual clock. */
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { Channel, RpcError } from '../../../base/node/grpc/channel.js'
import { grpcCode } from '../../../base/node/grpc/status.js'
import { scaled } from '../../../base/timeout-scale.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { Endpoints } from '../endpoints.js'
import * as rpc from '../rpc.js'
import { Fence } from './fence.js'
import type { MemberView } from './member-view.js'
import { recordsPrefix } from './records.js'
import { responseOf } from './testdata/responses.js'
import { cluster, urlOf } from './testdata/views.js'

afterEach(() => void vi.restoreAllMocks())

const whole = cluster('1', 'abc')
const old = cluster('1', 'ab', { lists: 'abc' })
const split = [...old, ...cluster('2', 'c', { recovered: { at: 9 } })]

/** A host without a view hangs. */
function connect(hosts: string, views: MemberView[], { delayOfC = 0, recordsError = 0 } = {}) {
  const clock = new VirtualClock()
  const network = { views }
  const calls: { url: string; path: string }[] = []
  vi.spyOn(Channel.prototype, 'unary').mockImplementation(async function (this: Channel, path, request, timeoutMs) {
    calls.push({ url: this.url, path })
    const view = network.views.find(({ url }) => url === this.url)
    await clock.sleep(view ? 1 + (this.url === urlOf('c') ? delayOfC : 0) : timeoutMs)
    if (!view) throw new RpcError(grpcCode.deadlineExceeded, 'no response', true)
    if (recordsError && Buffer.from(request).includes(recordsPrefix)) throw new RpcError(recordsError, 'rejected', true)
    return responseOf(view, path, request)
  })
  const options = { endpoints: hosts.split('').map(urlOf), clock, logger: silentLogger }
  const fence = new Fence({ ...options, prefix: '/registry' })
  const endpoints = new Endpoints({ ...options, fence })
  fence.start()
  onTestFinished(() => fence.close())
  const write = async (withinMs = 10_000) => {
    let outcome = 'pending'
    endpoints.call(rpc.methods.txn, new Uint8Array(), { repeatable: false }).then(
      () => (outcome = 'acknowledged'),
      (error: Error) => (outcome = error.message),
    )
    await clock.advance(scaled(withinMs))
    return outcome
  }
  const sent = (path: string) => new Set(calls.filter((call) => call.path === path).map(({ url }) => url))
  return { clock, network, calls, fence, endpoints, write, sent }
}

it.each([
  ['immediately if all members respond', whole, 50],
  ['after a short wait for a member that hangs', old, 2_100],
])('acknowledges the first write %s', async (_, views, withinMs) => {
  expect(await connect('a', views).write(withinMs)).toBe('acknowledged')
})

it('sends no write before a slow successor has responded, and stores the fence only at its own endpoint', async () => {
  const { write, sent } = connect('a', split, { delayOfC: 1_500 })
  expect(await write()).toContain(`quorate etcd rejoin --endpoints ${urlOf('c')}`)
  expect(sent(rpc.methods.txn)).toEqual(new Set())
  expect(sent(rpc.methods.put)).toEqual(new Set([urlOf('a')]))
})

it('fences after a partition heals, and stays fenced during the next one', async () => {
  const { clock, network, fence, write } = connect('a', old)
  expect(await write()).toBe('acknowledged')
  network.views = split
  await clock.advance(scaled(3_300))
  expect(fence.reason).toBeDefined()
  network.views = old
  await clock.advance(60_000)
  expect(await write()).toContain('is fenced')
})

it.each([
  [split, 'is fenced'],
  [whole, 'acknowledged'],
])('checks again before it acknowledges a write after its host slept (%#)', async (views, outcome) => {
  const { clock, network, write } = connect('a', whole, { delayOfC: 500 })
  await write(1_000)
  network.views = views
  vi.spyOn(clock, 'now').mockReturnValue(clock.now() + 600_000)
  expect(await write()).toContain(outcome)
})

it('sends requests only to the successor among mixed endpoints', async () => {
  const { clock, endpoints, sent } = connect('abc', split)
  await clock.advance(100)
  await Promise.all([endpoints.call(rpc.methods.leaseGrant, new Uint8Array(), { repeatable: true }), clock.advance(100)])
  expect(sent(rpc.methods.leaseGrant)).toEqual(new Set([urlOf('c')]))
})

it('discards the responses of an endpoint that changed its cluster between two checks', async () => {
  const { network, endpoints, write } = connect('abc', whole)
  await write(100)
  const [other] = cluster('9', 'a', { lists: 'abc' })
  network.views = [other, ...whole]
  const stream = vi.spyOn(Channel.prototype, 'stream').mockResolvedValue(undefined as never)
  await endpoints.stream(rpc.methods.watch, {}, { message: vi.fn(), end: vi.fn() })
  expect(() => stream.mock.calls[0][2].message(responseOf(other, ''))).toThrow('belongs to etcd cluster 9')
  expect(await write(100)).toContain('belongs to etcd cluster 9')
  expect(await write(100)).toBe('acknowledged')
})

it('does not trust a member without TLS', async () => {
  const views = JSON.parse(JSON.stringify(split).replaceAll(urlOf('c'), 'http://c:2379'))
  expect(await connect('a', views).write()).toBe('acknowledged')
})

it.each([
  [grpcCode.permissionDenied, true],
  [grpcCode.unavailable, false],
])('uses a cluster whose records fail with code %i: %s', async (recordsError, isUsed) => {
  expect((await connect('a', whole, { recordsError }).write()) === 'acknowledged').toBe(isUsed)
})

it('makes at most two calls a second while idle, and none after it is closed', async () => {
  const { clock, calls, fence } = connect('a', whole)
  await clock.advance(60_000)
  expect(calls.splice(0).length).toBeLessThanOrEqual(120)
  fence.close()
  await clock.advance(60_000)
  expect(calls).toEqual([])
})
