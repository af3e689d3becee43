import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { nextTurn } from '../../base/next-turn.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { ByteSink, Responder } from '../handler.js'
import { inProcessTransport } from '../in-process-transport.js'

const objectBytes = 500_000
/** More than the 32 MiB that a watcher may fall behind. */
const objectCount = 70
const waiting = { timeout: 15_000, interval: 5 }
const protobuf = 'application/vnd.kubernetes.protobuf'
const table = 'application/json;as=Table;v=v1;g=meta.k8s.io'

let api: TestApiServer
let revisions: string[]
const clock = realClock()
const engine = openMemoryStore({ clock })

/** Writes to the store directly, which costs much less than a request. Returns the resourceVersion. */
async function put(name: string, fill = 'x') {
  const object = { kind: 'ConfigMap', apiVersion: 'v1', metadata: { name, namespace: 'default' }, data: { text: fill.repeat(objectBytes) } }
  const value = Buffer.from(JSON.stringify(object))
  return String((await engine.commit({ key: `/registry/configmaps/default/${name}`, expect: 'any', value })).revision)
}

const cached = () => api.client.resource(resources.configMaps).list({ labelSelector: 'none' })

beforeAll(async () => {
  api = await testApiServer(clock, { store: engine })
  await cached()
  revisions = []
  for (let i = 0; i < objectCount; i++) revisions.push(await put(`m${i + 100}`))
  await cached()
})
afterAll(() => api.stop())

/** A client whose connection is full after every write, until it reads. */
class StalledClient implements ByteSink {
  readonly writes: Uint8Array[] = []
  ended = false
  #drain: (() => void) | undefined
  readonly #closers: (() => void)[] = []

  write(chunk: Uint8Array) {
    this.writes.push(chunk)
    return false
  }
  drained() {
    return new Promise<void>((resolve) => (this.#drain = resolve))
  }
  end() {
    this.ended = true
  }
  onClose(fn: () => void) {
    this.#closers.push(fn)
  }
  close() {
    for (const fn of this.#closers) fn()
  }
  /** Empties the connection once, and returns the writes that follow. */
  async read() {
    this.#drain?.()
    await nextTurn()
    return this.writes.splice(0)
  }
}

function send(query: string, accept: string, responder: Responder) {
  const user = { name: 'admin', groups: ['system:masters'] }
  const transport = inProcessTransport((request) => api.server.handle(request, responder), { user }, { maxRequestBytes: 0 })
  void transport.request({
    method: 'GET',
    path: `/api/v1/namespaces/default/configmaps?includeObject=Object&${query}`,
    headers: { accept },
  })
}

async function stalledWatch(query: string, accept = 'application/json') {
  const client = new StalledClient()
  send(`watch=1&${query}`, accept, { respond: () => client.end(), stream: () => client })
  await vi.waitUntil(() => client.writes.length > 0, waiting)
  return client
}

const eventOf = (frame: Uint8Array | undefined) => JSON.parse(Buffer.from(frame ?? []).toString()) as { type: string; object: ConfigMap }

describe.each(['application/json', protobuf, table])('a stalled client that accepts %s', (accept) => {
  it.each([
    ['sendInitialEvents', () => 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan'],
    ['resourceVersion 0', () => 'resourceVersion=0'],
    ['no resourceVersion', () => ''],
    ['a past resourceVersion', () => `resourceVersion=${revisions.at(-5)}`],
  ])('gets one event for each read of a watch with %s', async (_, query) => {
    const client = await stalledWatch(query(), accept)
    client.writes.length = 0
    for (let i = 0; i < 3; i++) {
      const writes = await client.read()
      expect(writes.map(({ length }) => Math.round(length / objectBytes))).toEqual([1])
    }
    expect(client.ended).toBe(false)
    client.close()
  })

  it('holds no copy of a list', async () => {
    const list = (limit: number) =>
      new Promise<readonly Uint8Array[]>((resolve) =>
        send(`limit=${limit}`, accept, { respond: (_, __, chunks) => resolve(chunks), stream: () => new StalledClient() }),
      )
    const shared = new Set((await list(7)).map(({ buffer }) => buffer))
    const own = (await list(6)).filter(({ buffer }) => !shared.has(buffer))
    expect(own.reduce((sum, { length }) => sum + length, 0)).toBeLessThan(2 * objectBytes)
  })
})

describe('a stalled watch', () => {
  it('delivers all initial events, then the bookmark, then the changes made meanwhile', async () => {
    const client = await stalledWatch('sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true')
    for (const fill of 'abcd') await put('m169', fill)
    await cached()
    const seen: string[] = []
    for (let writes = await client.read(); writes.length > 0; writes = await client.read())
      seen.push(...writes.map(eventOf).map(({ type, object }) => `${type} ${object.data?.['text']?.[0] ?? ''}`))
    expect(seen).toEqual([...revisions.map(() => 'ADDED x'), 'BOOKMARK ', 'MODIFIED a', 'MODIFIED b', 'MODIFIED c', 'MODIFIED d'])
    client.close()
  })

  it('ends with 410 when it times out before the last initial event, because resuming would skip objects', async () => {
    const client = await stalledWatch('resourceVersion=0&timeoutSeconds=1')
    await vi.waitUntil(() => client.ended, waiting)
    expect(eventOf(client.writes.at(-1))).toMatchObject({ type: 'ERROR', object: { code: 410 } })
    client.close()
  })

  it('ends with 410 when it falls too far behind', async () => {
    const client = await stalledWatch('fieldSelector=metadata.name%3Dm100')
    for (let i = 0; i < objectCount; i++) await put('m100')
    await vi.waitUntil(() => client.ended, waiting)
    expect(eventOf(client.writes.at(-1))).toMatchObject({ type: 'ERROR', object: { code: 410 } })
    client.close()
  })
})
