import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { Channel, RpcError } from '../../base/node/grpc/channel.js'
import { grpcCode } from '../../base/node/grpc/status.js'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { serveEtcd } from '../etcd-server/server.js'
import { openMemoryStore } from '../memory/memory.js'
import { Endpoints } from './endpoints.js'
import { headerResponse, methods, rangeRequest } from './rpc.js'

it("keeps the other calls to the only member when one call's time is up or it is canceled", async () => {
  const clock = realClock()
  const engine = openMemoryStore({ clock })
  const port = await freePort()
  const server = await serveEtcd({ engine, clock, address: { host: '127.0.0.1', port } })
  const endpoints = new Endpoints({ endpoints: [`http://127.0.0.1:${port}`], clock, logger: silentLogger })
  onTestFinished(async () => {
    endpoints.close()
    await server.close()
    await engine.close()
  })
  const write = () => endpoints.call(methods.txn, new Uint8Array(), { repeatable: false, timeoutMs: 60_000, totalMs: 60_000 })
  const atomically = engine.atomically.bind(engine)
  let resume = () => undefined
  const paused = new Promise((resolve) => {
    resume = resolve
  })
  const slow = vi.spyOn(engine, 'atomically').mockImplementation((work) => paused.then(() => atomically(work)))

  const patient = write()
  await vi.waitUntil(() => slow.mock.calls.length > 0, { timeout: 15_000 })
  await expect(endpoints.call(methods.txn, new Uint8Array(), { repeatable: false, timeoutMs: 10 })).rejects.toThrow('no response within')
  const canceled = endpoints.call(methods.txn, new Uint8Array(), { repeatable: false, timeoutMs: 60_000, onStart: setImmediate })
  await expect(canceled).rejects.toMatchObject({ code: grpcCode.cancelled })
  // This read is sent after a dropped connection would have closed.
  await endpoints.call(methods.range, rangeRequest.encode({ key: Buffer.from('health') }), { repeatable: true })
  resume()
  await expect(patient).resolves.toBeInstanceOf(Buffer)
})

it('keeps its member when the caller closes a stream', async () => {
  const clock = realClock()
  const engine = openMemoryStore({ clock })
  const port = await freePort()
  const server = await serveEtcd({ engine, clock, address: { host: '127.0.0.1', port } })
  const logger = { ...silentLogger, warn: vi.fn() }
  const endpoints = new Endpoints({ endpoints: [`http://127.0.0.1:${port}`, `http://127.0.0.1:${port}`], clock, logger })
  onTestFinished(async () => {
    endpoints.close()
    await server.close()
    await engine.close()
  })

  const end = vi.fn()
  const stream = await endpoints.stream(methods.watch, {}, { message() {}, end })
  stream.close()
  await vi.waitUntil(() => end.mock.calls.length > 0, { timeout: 15_000 })

  expect(logger.warn).not.toHaveBeenCalled()
})

describe('a slow member', () => {
  const [slow, fast] = ['http://127.0.0.1:1', 'http://127.0.0.1:2']

  /** Replaces the network. Each member's ID is its port. */
  function simulate(options = {}) {
    const clock = new VirtualClock()
    const streams = []
    const unary = vi.spyOn(Channel.prototype, 'unary').mockImplementation(async function (path) {
      await clock.sleep(this.url === fast ? 1 : path === methods.txn ? 900 : 300)
      return Buffer.from(headerResponse.encode({ header: { clusterId: '7', memberId: new URL(this.url).port, revision: 5 } }))
    })
    vi.spyOn(Channel.prototype, 'stream').mockImplementation(async function (_path, _metadata, { end }) {
      await clock.sleep(this.url === fast ? 1 : 900)
      const stream = { url: this.url, isOpen: true }
      streams.push(stream)
      const close = () => {
        stream.isOpen = false
        clock.timer(0, () => end(new RpcError(grpcCode.unavailable, 'the connection was lost', true)))
      }
      return { send() {}, end() {}, close }
    })
    const reset = vi.spyOn(Channel.prototype, 'reset')
    onTestFinished(() => vi.restoreAllMocks())
    const endpoints = new Endpoints({ endpoints: [slow, fast], clock, logger: silentLogger, leavesSlowMember: true, ...options })
    const call = async (path) =>
      headerResponse.decode(await endpoints.call(path, new Uint8Array(), { repeatable: path === methods.range })).header.memberId
    const after = async (ms, result) => (await Promise.all([result, clock.advance(ms)]))[0]
    return { endpoints, streams, unary, reset, call, after }
  }

  it('completes its writes in flight, and loses its streams and all new calls', async () => {
    const { endpoints, streams, reset, call, after } = simulate()
    const handlers = { message() {}, end: vi.fn() }
    const watch = () => endpoints.stream(methods.watch, {}, handlers)
    // The comparison runs from 0.3 to 10.2 seconds.
    await after(10_000, Promise.all([call(methods.txn), watch()]))
    const [inFlight] = await after(1_000, Promise.all([call(methods.txn), watch()]))
    const [later] = await after(1_000, Promise.all([call(methods.txn), watch()]))

    expect([inFlight, later]).toEqual(['1', '2'])
    expect(streams).toEqual([
      { url: slow, isOpen: false },
      { url: slow, isOpen: false },
      { url: fast, isOpen: true },
    ])
    expect(handlers.end).toHaveBeenCalledTimes(2)
    // Only the two connections of the comparison were closed.
    expect(reset).toHaveBeenCalledTimes(2)
  })

  const fence = { objectionToRequest: () => undefined, objectionToResponse: async () => undefined, objectionTo: () => undefined }

  it.each([
    ['is left if the fence agrees', { fence }, '2', true],
    [
      'stays if the fence forbids requests to its peer',
      { fence: { ...fence, objectionToRequest: (url) => (url === fast ? 'no' : undefined) } },
      '1',
      false,
    ],
    ['stays if the fence rejects the responses', { fence: { ...fence, objectionTo: () => 'no' } }, '1', true],
    ['stays for a short-lived client', { leavesSlowMember: false }, '1', false],
  ])('%s', async (_, options, member, readsPeer) => {
    const { unary, call, after } = simulate(options)
    await after(15_000, call(methods.range))

    expect(unary.mock.contexts.some(({ url }) => url === fast)).toBe(readsPeer)
    expect(await after(1_000, call(methods.range))).toBe(member)
  })

  it('is compared with nothing if it is the only one', async () => {
    const { unary, call, after } = simulate({ endpoints: [slow] })
    await after(15_000, call(methods.range))

    expect(unary).toHaveBeenCalledTimes(1)
  })
})
