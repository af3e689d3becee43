/** The times and the targets of the fence's checks, and the state that it derives from them. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { Channel, RpcError } from '../../../base/node/grpc/channel.js'
import { grpcCode } from '../../../base/node/grpc/status.js'
import { offsetClock } from '../../../base/testdata/offset-clock.js'
import * as rpc from '../rpc.js'
import { Fence, fenceNoticeMs } from './fence.js'
import { responseOf } from './testdata/responses.js'
import { cluster, urlOf } from './testdata/views.js'

const whole = cluster('1', 'abc')
const old = cluster('1', 'ab', { lists: 'abc' })
const split = [...old, ...cluster('2', 'c', { recovered: { at: 9 } })]
const fencedBy = (id, host) => cluster('1', 'a', { lists: 'abc', fencedBy: { id, host } })

/** A host responds after its delay, and one without a view refuses connections. */
function start(endpoints, views, delays = {}) {
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '')
  const { clock, offset, own } = offsetClock(100_000)
  const network = { views, delays, reads: {}, puts: [], putMs: 0, putError: undefined }
  vi.spyOn(Channel.prototype, 'unary').mockImplementation(async function (path, request) {
    const host = new URL(this.url).hostname
    if (path === rpc.methods.put) {
      network.puts.push(host)
      await clock.sleep(network.putMs)
      return network.putError ? Promise.reject(network.putError) : Buffer.of()
    }
    if (path === rpc.methods.memberList) (network.reads[host] ??= []).push(own.monotonic() - 100_000)
    const view = network.views.find(({ url }) => url === this.url)
    if (network.delays[host]) await clock.sleep(network.delays[host])
    if (!view) throw new RpcError(grpcCode.unavailable, 'connection refused', false)
    return responseOf(view, path, request)
  })
  const logged = []
  const log = (level) => () => void logged.push(level)
  const logger = { ...silentLogger, info: log('info'), warn: log('warn'), error: log('error') }
  const fence = new Fence({ endpoints, prefix: '/registry', clock: own, logger })
  const changes = []
  fence.onChange(() => changes.push(fence.clusterId + (fence.reason ? ` fenced by ${/with (\w+)/.exec(fence.reason)[1]}` : '')))
  fence.start()
  onTestFinished(() => {
    fence.close()
    vi.restoreAllMocks()
    vi.unstubAllEnvs()
  })
  return { clock, offset, network, fence, changes, logged }
}
const at = (hosts) => hosts.split('').map(urlOf)

it.each([
  ['its members', at('a'), whole, 'a b c'],
  ['the former members of a recovered cluster', at('a'), cluster('1', 'a', { recovered: { at: 9, former: 'ad' } }), 'a d'],
  ['no former member once it is whole', at('a'), cluster('1', 'ab', { recovered: { at: 9, former: 'ad' } }), 'a b'],
  ['no former member after it was whole', at('a'), cluster('1', 'a', { recovered: { at: 9, former: 'ad', wasWhole: true } }), 'a'],
  [
    'the other members of a recovery, but not of any other cluster',
    at('a'),
    [
      ...cluster('1', 'a', { lists: 'abc' }),
      ...cluster('2', 'b', { lists: 'bd', recovered: { at: 9 } }),
      ...cluster('3', 'c', { lists: 'ce' }),
    ],
    'a b c d',
  ],
  ['no second URL of an endpoint', ['https://localhost:2379'], [{ ...whole[0], url: 'https://localhost:2379' }], 'b c localhost'],
  ['members without TLS if it has none', ['http://a:2379'], JSON.parse(JSON.stringify(whole).replaceAll('https', 'http')), 'a b c'],
  ['members with TLS if one endpoint has it', ['http://d:2379', urlOf('a')], whole, 'a b c d'],
  ['no malformed URL', at('a'), JSON.parse(JSON.stringify(whole).replaceAll(urlOf('c'), 'https://c:2379/x')), 'a b'],
])('queries %s', async (_, endpoints, views, hosts) => {
  const { clock, network } = start(endpoints, views)
  await clock.advance(0)
  expect(Object.keys(network.reads).toSorted().join(' ')).toBe(hosts)
})

it.each([
  ['a member that responds every five seconds', whole, 0, 6_000, { a: [0, 5_250], c: [0, 5_250] }],
  ['a silent member four times a second at first', old, 0, 1_000, { a: [0], c: [0, 250, 500, 750, 1_000] }],
  ['a silent member each second after a minute', old, 59_700, 62_000, { c: [59_750, 60_000, 61_000, 62_000] }],
  ['no silent member once it is fenced', fencedBy('2', 'c'), 100, 4_000, { c: [] }],
  ['no silent former member', cluster('1', 'a', { recovered: { at: 9, former: 'ac' } }), 0, 4_000, { c: [0] }],
])('reads %s', async (_, views, fromMs, toMs, expected) => {
  const { clock, network } = start(at('a'), views)
  await clock.advance(toMs)
  for (const [host, times] of Object.entries(expected)) expect(network.reads[host].filter((ms) => ms >= fromMs)).toEqual(times)
})

it('chooses its cluster after two seconds if a member hangs', async () => {
  const { clock, fence } = start(at('a'), whole, { c: 9_000 })
  await clock.advance(1_999)
  expect([fence.clusterId, fence.objectionToRequest(urlOf('a')), fence.objectionTo('1')]).toEqual([
    undefined,
    undefined,
    expect.any(String),
  ])
  await clock.advance(1)
  expect(fence.clusterId).toBe('1')
})

it.each([
  ['1', undefined],
  ['0', undefined],
  ['171', expect.stringContaining('cluster ab, but this API server uses 1')],
])('objects to a response of cluster %s with %s', async (clusterId, objection) => {
  const { clock, network, fence } = start(at('a'), whole)
  await clock.advance(10)
  const [found] = await Promise.all([fence.objectionToResponse(clusterId), clock.advance(10)])
  expect(found).toEqual(objection)
  expect(network.reads.a).toEqual(objection ? [0, 10] : [0])
})

it('objects to every cluster and endpoint while it is fenced', async () => {
  const { clock, fence } = start(at('ad'), split)
  await clock.advance(0)
  const objections = [...['0', '1', '2'].map((id) => fence.objectionTo(id)), ...at('ad').map((url) => fence.objectionToRequest(url))]
  expect(objections).toEqual(Array(5).fill(expect.stringContaining('is fenced')))
})

it.each([
  [{ monotonic: 3_000 }, false],
  [{ monotonic: 3_001 }, true],
  [{ wall: 3_000 }, false],
  [{ wall: 3_001 }, true],
])('after a gap of %j, it checks before it serves: %s', async (gap, checks) => {
  const { clock, offset, fence } = start(at('a'), whole)
  await clock.advance(0)
  for (const [name, ms] of Object.entries(gap)) offset[name] += ms
  const pending = fence.pending()
  expect(pending !== undefined).toBe(checks)
  await Promise.all([pending, clock.advance(0)])
  expect(fence.pending()).toBeUndefined()
})

it('repeats a check that was suspended itself', async () => {
  const { clock, offset, network, fence } = start(at('a'), whole, { c: 10 })
  await clock.advance(20)
  offset.wall += 60_000
  const reason = fence.pending().then(() => fence.reason)
  await clock.advance(5)
  offset.wall += 60_000
  network.views = split
  await clock.advance(100)
  expect(await reason).toContain('is fenced')
})

it('checks nothing after it is closed', async () => {
  const { clock, offset, network, fence, changes } = start(at('a'), split, { a: 10 })
  fence.close()
  await clock.advance(100)
  offset.wall += 60_000
  expect([fence.pending(), Object.keys(network.reads), changes]).toEqual([undefined, ['a'], []])
})

it.each([
  ['nothing while no member responds', 'a', [[]], [], []],
  ['its cluster through an outage', 'a', [whole, [], whole], ['1'], []],
  ['a stored fence, although the successor is down', 'a', [fencedBy('2', 'c')], ['1 fenced by 2'], ['error']],
  ['a fence after its record and its successor have vanished', 'a', [whole, split, old], ['1', '1 fenced by 2'], ['error']],
  ['the successor among its endpoints', 'ac', [whole, split], ['1', '1 fenced by 2', '2'], ['error', 'info']],
  ['the successor after its host has rejoined', 'a', [split, cluster('2', 'ac')], ['1 fenced by 2', '2'], ['error', 'info']],
  [
    'a lifted fence',
    'a',
    [
      split,
      [...cluster('1', 'ab', { lists: 'abc', reinstated: { round: 1, over: ['2'] } }), ...cluster('2', 'c', { recovered: { at: 9 } })],
    ],
    ['1 fenced by 2', '1'],
    ['error', 'info'],
  ],
  [
    'a lagging member that catches up',
    'a',
    [[old[0], ...cluster('2', 'c', { recovered: { at: 9 } })], cluster('1', 'abd')],
    ['1 fenced by 2', '1'],
    ['error', 'info'],
  ],
  [
    'a later recovery',
    'a',
    [split, [...old, ...cluster('3', 'c', { recovered: { at: 50 } })]],
    ['1 fenced by 2', '1 fenced by 3'],
    ['error', 'error'],
  ],
  [
    'a later recovery after the stored one',
    'a',
    [fencedBy('2', 'c'), [...fencedBy('2', 'c'), ...cluster('3', 'c', { recovered: { at: 50 } })], fencedBy('2', 'c')],
    ['1 fenced by 2', '1 fenced by 3'],
    ['error', 'error'],
  ],
])('follows %s', async (_, hosts, [first, ...later], expected, levels) => {
  const { clock, network, changes, logged } = start(at(hosts), first)
  await clock.advance(1_000)
  for (const views of later) {
    network.views = views
    await clock.advance(5_000)
  }
  expect([changes, logged]).toEqual([expected, levels])
})

it('moves to the successor as soon as it responds, without waiting for the next check', async () => {
  const { clock, network, fence } = start(at('ac'), old)
  await clock.advance(100)
  network.views = split
  await clock.advance(200)
  expect([fence.clusterId, fence.reason]).toEqual(['2', undefined])
})

it('takes no old view for a witness', async () => {
  const recovered = { at: 9, former: 'ac', voters: 3 }
  const earlier = cluster('2', 'c', { recovered: { at: 5 } })
  const { clock, network, changes } = start(at('a'), [...cluster('1', 'a', { recovered }), ...earlier], { c: 100 })
  await clock.advance(1_000)
  // The host of c has rejoined, but until it responds, its last view shows a recovery on a member's host.
  network.views = cluster('1', 'ac', { recovered })
  await clock.advance(6_000)
  expect(changes).toEqual(['1'])
})

it.each([
  ['once while a write is in flight', split, { putMs: 20_000 }, ['a'], 0],
  ['again after a failure', split, { putMs: 1_000, putError: new Error('no quorum') }, ['a', 'a'], 2],
  ['nowhere if it is stored', [...fencedBy('2', 'c'), ...cluster('2', 'c', { recovered: { at: 9 } })], {}, [], 0],
])('stores the fence %s', async (_, views, behavior, puts, warnings) => {
  const { clock, network, logged } = start(at('a'), views)
  Object.assign(network, behavior)
  await clock.advance(7_000)
  expect([network.puts, logged.filter((level) => level === 'warn').length]).toEqual([puts, warnings])
})

it('stores the fence at no endpoint that has stopped responding', async () => {
  const five = cluster('1', 'abde', { lists: 'abcde' })
  const { clock, network } = start(at('ab'), five)
  await clock.advance(1_000)
  network.views = five.filter(({ url }) => url !== urlOf('b'))
  await clock.advance(5_000)
  network.views = [...network.views, ...cluster('2', 'c', { recovered: { at: 9 } })]
  await clock.advance(1_000)
  expect(new Set(network.puts)).toEqual(new Set(['a']))
})

it('notices a stored fence within the time that `unfence` waits, even beside a member that hangs', async () => {
  const { clock, network, fence } = start(at('a'), whole, { c: 60_000 })
  await clock.advance(5_300)
  network.views = fencedBy('2', 'c')
  await clock.advance(fenceNoticeMs())
  expect([fenceNoticeMs(), fence.reason]).toEqual([8_000, expect.stringContaining('is fenced')])
})
