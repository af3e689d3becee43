import { expect, it, onTestFinished, vi } from 'vitest'
import { Channel, RpcError } from '../../../base/node/grpc/channel.js'
import { grpcCode } from '../../../base/node/grpc/status.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import * as rpc from '../rpc.js'
import { readMemberView, writeRecord } from './member-view.js'
import { MemberViews } from './member-views.js'
import { responseOf } from './testdata/responses.js'
import { cluster, urlOf } from './testdata/views.js'

const [view] = cluster('1', 'a', { recovered: { at: 9 }, fencedBy: { id: '2', host: 'c' }, reinstated: { round: 1, over: ['2'] } })
const text = (bytes) => Buffer.from(bytes).toString()

it.each([
  [undefined, '/registry'],
  ['/other', '/other'],
])('reads a view without a quorum, under the prefix %s', async (prefix, expected) => {
  const unary = vi.fn(async (path, request) => responseOf(view, path, request))
  const { recovery, replacement, reinstatement } = view
  expect(await readMemberView({ url: view.url, unary }, 1, prefix)).toMatchObject({ clusterId: '1', recovery, replacement, reinstatement })
  const ranges = unary.mock.calls.filter(([path]) => path === rpc.methods.range).map(([, request]) => rpc.rangeRequest.decode(request))
  expect(ranges.map(({ key, rangeEnd, serializable }) => [text(key), text(rangeEnd), serializable])).toEqual([
    [`${expected}/namespaces/kube-system`, '', true],
    ['quorate_fencing/', 'quorate_fencing0', true],
  ])
})

it('reads an empty view from a server that has only ranges, and no headers', async () => {
  const unary = async (path) =>
    path === rpc.methods.range ? Buffer.of() : Promise.reject(new RpcError(grpcCode.unimplemented, 'no', true))
  expect(await readMemberView({ url: view.url, unary }, 1)).toEqual({ url: view.url, clusterId: '0', memberId: '0', members: [] })
})

it('writes a record as JSON, and does not wait for a leader', async () => {
  const unary = vi.fn()
  await writeRecord({ unary }, { key: 'key', record: view.replacement }, 5)
  const [[path, request, timeoutMs, options]] = unary.mock.calls
  const { key, value } = rpc.putRequest.decode(request)
  expect([path, text(key), JSON.parse(text(value)), timeoutMs]).toEqual([rpc.methods.put, 'key', view.replacement, 5])
  expect(options).toEqual({ metadata: { hasleader: 'true' } })
})

function connect() {
  const clock = new VirtualClock()
  const network = { responds: true }
  vi.spyOn(Channel.prototype, 'unary').mockImplementation(async (path, request) => {
    await clock.sleep(10)
    return network.responds ? responseOf(view, path, request) : Promise.reject(new Error('refused'))
  })
  onTestFinished(() => void vi.restoreAllMocks())
  const onView = vi.fn()
  const views = new MemberViews({ clock, prefix: '/registry' }, onView)
  const read = (...hosts) => Promise.all([...hosts.map((host) => views.read(urlOf(host))), clock.advance(10)])
  return { clock, network, views, onView, read, close: vi.spyOn(Channel.prototype, 'close'), reset: vi.spyOn(Channel.prototype, 'reset') }
}

it('keeps the last view of a silent member, but does not count it as a response', async () => {
  const { clock, network, views, onView, read, reset } = connect()
  expect(views.responded(view.url)).toBe(false)
  await read('a')
  await clock.advance(1_000)
  expect([views.responded(view.url, 1_000), views.responded(view.url, 999)]).toEqual([true, false])
  network.responds = false
  await read('a', 'b')
  expect([views.responded(view.url), views.all().map(({ url }) => url)]).toEqual([false, [view.url]])
  expect([onView.mock.calls.length, reset.mock.calls.length]).toEqual([1, 2])
})

it('discards a response that was in flight when it reconnected, and keeps the earlier view', async () => {
  const { clock, views, onView, read, close } = connect()
  await read('a')
  const reading = views.read(view.url)
  views.reconnect()
  await Promise.all([reading, clock.advance(10)])
  expect([views.at(view.url).clusterId, views.responded(view.url)]).toEqual(['1', false])
  expect([onView.mock.calls.length, close.mock.calls.length]).toEqual([1, 1])
})

it('forgets the members that it no longer needs, and stores nothing there', async () => {
  const { views, read, close } = connect()
  await read('a', 'b')
  views.retain([urlOf('b')])
  await views.store(view.url, { key: 'key', record: {} })
  expect([views.all().map(({ url }) => url), close.mock.calls.length]).toEqual([[urlOf('b')], 1])
})
