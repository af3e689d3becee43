import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import { TcpProxy } from '../../base/testdata/tcp-proxy.js'
import type { Engine } from '../engine/engine.js'
import { serveEtcd } from '../etcd-server/server.js'
import { openMemoryStore } from '../memory/memory.js'
import type { Change, Store } from '../store.js'
import { openEtcdStore } from './etcd.js'

const clock = realClock()
const key = '/t/a'
const bytes = (text: string) => new TextEncoder().encode(text)
const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: 15_000, interval: 5 })
const unknownOutcome = { name: 'StoreUnavailableError', unknownOutcome: true }

let engine: Engine
let server: Awaited<ReturnType<typeof serveEtcd>>
let proxy: TcpProxy
let store: Store
let port: number

async function serve(next: Engine) {
  engine = next
  server = await serveEtcd({ engine, clock, address: { host: '127.0.0.1', port } })
}

beforeEach(async () => {
  port = await freePort()
  await serve(openMemoryStore({ clock }))
  proxy = await TcpProxy.start(port)
  store = openEtcdStore({ endpoints: [proxy.url], clock, logger: silentLogger })
  await store.commit({ key: '/t/other', expect: 'absent', value: bytes('') })
})

afterEach(async () => {
  await store.close()
  await proxy.close()
  await server.close()
  await engine.close()
})

/** Sends a write whose request stays in the network until `proxy.deliverLate`. The client loses its connection. */
async function sendDelayed(change: Change) {
  proxy.holdRequests()
  const result = store.commit(change).catch((error: unknown) => error)
  await until(() => proxy.heldBytes > key.length)
  proxy.reset()
  return { result }
}

/** Runs `first` when the next transaction reaches the server, before the server evaluates it. */
function beforeNextTransaction(first: () => Promise<unknown>) {
  const atomically = engine.atomically.bind(engine)
  vi.spyOn(engine, 'atomically').mockImplementationOnce(async (work) => {
    await first()
    return atomically(work)
  })
}

describe('a write whose response was lost', () => {
  it.each([
    ['update', bytes('new')],
    ['delete', undefined],
  ])('is not a conflict when the first copy of the %s overtakes the second', async (_, value) => {
    const { revision } = await store.commit({ key, expect: 'absent', value: bytes('old') })
    beforeNextTransaction(() => {
      proxy.deliverLate()
      return until(() => engine.durableRevision > revision)
    })
    const { result } = await sendDelayed({ key, expect: revision, value })
    expect(await result).toMatchObject(unknownOutcome)
    expect((await engine.get(key))?.value).toEqual(value && expect.any(Uint8Array))
    expect(engine.durableRevision).toBe(revision + 1)
  })

  it('succeeds once when the first copy never arrives', async () => {
    const { revision } = await store.commit({ key, expect: 'absent', value: bytes('old') })
    const { result } = await sendDelayed({ key, expect: revision, value: bytes('new') })
    expect(await result).toMatchObject({ ok: true })
    expect(await engine.get(key)).toMatchObject({ version: 2 })
  })

  it('reports a create as applied although another client has changed the key since', async () => {
    proxy.dropResponses()
    const result = store.commit({ key, expect: 'absent', value: bytes('mine') })
    await until(() => engine.peek(key) !== undefined)
    const revision = engine.durableRevision
    await engine.commit({ key, expect: revision, value: bytes('theirs') })
    proxy.reset()
    expect(await result).toMatchObject({ ok: true, revision })
  })

  it('does not let the first copy of a create bring a deleted key back', async () => {
    const { result } = await sendDelayed({ key, expect: 'absent', value: bytes('mine') })
    expect(await result).toMatchObject({ ok: true })
    await engine.commit({ key, expect: 'any' })
    const transactions = vi.spyOn(engine, 'atomically')
    proxy.deliverLate()
    await until(() => transactions.mock.settledResults[0]?.type === 'fulfilled')
    expect(await engine.get(key)).toBeUndefined()
  })

  it("does not fail another client's create", async () => {
    const other = openEtcdStore({ endpoints: [`http://127.0.0.1:${port}`], clock, logger: silentLogger })
    await other.commit({ key: '/t/b', expect: 'absent', value: bytes('') })
    await (await sendDelayed({ key, expect: 'absent', value: bytes('mine') })).result
    expect(await other.commit({ key: '/t/c', expect: 'absent', value: bytes('') })).toMatchObject({ ok: true })
    await other.close()
  })
})

describe('a watch of an etcd that was restored', () => {
  it.each([
    ['is still behind', 1],
    ['has passed the watch', 10],
  ])('fails instead of skipping writes when the revision %s', async (_, writes) => {
    const batches = store.watch('/t/', { from: 3, signal: new AbortController().signal })[Symbol.asyncIterator]()
    for (let i = 0; i < 3; i++) {
      await engine.commit({ key, expect: 'any', value: bytes(`before ${i}`) })
      await batches.next()
    }
    const restored = openMemoryStore({ clock })
    for (let i = 0; i < writes; i++) await restored.commit({ key, expect: 'any', value: bytes(`after ${i}`) })
    proxy.block()
    await server.close()
    await engine.close()
    await serve(restored)
    proxy.heal()
    await expect(batches.next()).rejects.toMatchObject({ name: 'StoreUnavailableError' })
  })
})
