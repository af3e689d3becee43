import { expect, it, vi } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { Engine } from '../../engine/engine.js'
import { MemoryBackend } from '../../memory/memory-backend.js'
import { storeContract } from '../../store.contract.js'
import { CompactedError } from '../../store.js'
import { deferredStore } from './deferred-store.js'

const put = (store, key, size = 1) => store.commit({ key, expect: 'any', value: new Uint8Array(size) })

/** A second engine stands for etcd. `replay` gives it the writes of the first. */
function setUp(replay = async () => undefined) {
  const clock = new VirtualClock()
  const [first, etcd] = [0, 1].map(() => new Engine(new MemoryBackend(), clock))
  const member = { engine: first, start: () => (started ??= start()) }
  let started
  const start = async () => {
    member.engine = undefined
    await first.close()
    await replay(etcd)
  }
  const connect = vi.fn(() => etcd)
  return { clock, first, etcd, member, connect, store: deferredStore(member, connect) }
}

for (const hasStarted of [false, true])
  storeContract(`deferred etcd that has ${hasStarted ? '' : 'not '}started`, async () => {
    const { clock, member, store } = setUp()
    if (hasStarted) await member.start()
    return { store, elapse: (ms) => clock.advance(ms), end: () => store.close() }
  })

it('leaves the engine to the next API server when it closes', async () => {
  const { store, first, connect } = setUp()
  await put(store, '/k', 2 ** 20)
  await store.close()
  await expect(store.get('/k')).rejects.toThrow('closed')
  expect(await first.get('/k')).toBeDefined()
  expect(connect).not.toHaveBeenCalled()
})

it('starts etcd for a large value, connects once, and closes that client', async () => {
  const { store, etcd, connect } = setUp()
  await Promise.all([put(store, '/large', 2 ** 20 + 1), put(store, '/small')])
  expect((await etcd.range('/')).count).toBe(2)
  expect(connect).toHaveBeenCalledOnce()
  await store.close()
  await expect(etcd.ping()).rejects.toThrow('closed')
})

it.each([true, false, undefined])('asks etcd whether its limit was raised: %s', async (isRaised) => {
  const { store, etcd } = setUp()
  if (isRaised !== undefined) etcd.isRaisedForJson = async () => isRaised
  expect(store.limitsSize).toBe(true)
  expect(await store.isRaisedForJson()).toBe(isRaised === true)
})

it('does not connect if it is closed while etcd starts', async () => {
  const { store, member, connect } = setUp()
  void member.start()
  const read = expect(store.get('/k')).rejects.toThrow('closed')
  await store.close()
  await read
  expect(connect).not.toHaveBeenCalled()
})

it('continues a watch after its last event, and then reports progress', async () => {
  const { store, member } = setUp((etcd) => Promise.all([put(etcd, '/k/a'), put(etcd, '/k/b'), put(etcd, '/other')]))
  const end = new AbortController()
  const batches = store.watch('/k/', { from: 1, signal: end.signal })[Symbol.asyncIterator]()
  await put(store, '/k/a')
  expect((await batches.next()).value).toMatchObject({ revision: 2, events: [{ key: '/k/a' }] })
  await member.start()
  expect((await batches.next()).value).toMatchObject({ events: [{ key: '/k/b' }] })
  expect((await batches.next()).value).toMatchObject({ revision: 4, events: [] })
  end.abort()
  expect((await batches.next()).done).toBe(true)
})

it('starts no etcd for a watch that ends or fails', async () => {
  const { store, member, first } = setUp()
  const firstOf = (from, signal) => store.watch('/k/', { from, signal })[Symbol.asyncIterator]().next()
  expect((await firstOf(1, AbortSignal.abort())).done).toBe(true)
  await Promise.all([put(store, '/k/a'), put(store, '/k/a')])
  await store.compact(3)
  await expect(firstOf(1, new AbortController().signal)).rejects.toThrow(CompactedError)
  await first.close()
  await expect(firstOf(4, new AbortController().signal)).rejects.toThrow('closed')
  expect(member.engine).toBe(first)
})
