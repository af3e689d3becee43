import { once } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { WebhookCaller } from '../admission/webhooks/caller.js'
import { FaultyStore } from '../testdata/faulty-store.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Snapshot } from './snapshot.js'
import { type QueuedWrite, WriteQueues } from './write-queues.js'

const clock = realClock()
const path = '/api/v1/namespaces/default/configmaps/busy'
const metadata = { name: 'busy', namespace: 'default' }
const range = (length: number): number[] => Array.from({ length }, (_, at) => at)

/** Starts API servers on one store whose commits take time. `admit` receives the data of each update. */
async function start(count: number, admit?: (data: Record<string, string>) => Promise<unknown>) {
  const memory = openMemoryStore({ clock })
  const faulty = new FaultyStore(memory)
  const seen = { commits: 0 }
  faulty.onCommit = async (change) => {
    if (change.key.endsWith('/busy')) seen.commits++
    await nextTurn()
    return memory.commit(change)
  }
  const webhooks: WebhookCaller = async ({ body }) => {
    const { apiVersion, kind, request } = JSON.parse(body) as {
      apiVersion: string
      kind: string
      request: { uid: string; object: ConfigMap }
    }
    await admit?.(request.object.data ?? {})
    return JSON.stringify({ apiVersion, kind, response: { uid: request.uid, allowed: true } })
  }
  const servers: TestApiServer[] = []
  for (const _ of range(count)) servers.push(await testApiServer(clock, { store: faulty.store, webhooks }))
  onTestFinished(async () => void (await Promise.all(servers.map((each) => each.stop()))))
  const { client, server } = servers[0] as TestApiServer
  const maps = client.resource<ConfigMap>(resources.configMaps)
  await maps.create({ metadata, data: { first: '' } })
  if (admit) {
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['configmaps'] }]
    const webhook = {
      name: 'a.example.com',
      clientConfig: { url: 'https://hook.test' },
      rules,
      sideEffects: 'None',
      admissionReviewVersions: ['v1'],
    }
    const configuration = { metadata: { name: 'a' }, webhooks: [webhook] }
    await client.resource(resources.validatingWebhookConfigurations).create(configuration)
    await server.resources.find(resources.validatingWebhookConfigurations)?.stored.cacher.fresh()
  }
  const send = async (at: number, method: string, type: string, body: unknown, more: { query?: string; signal?: AbortSignal } = {}) => {
    const { transport } = servers[at % count] as TestApiServer
    const request = { method, path: path + (more.query ?? ''), headers: { 'content-type': type }, body: Buffer.from(JSON.stringify(body)) }
    return (await transport.request({ ...request, signal: more.signal })).status
  }
  const patch = (key: string, more?: Parameters<typeof send>[4]): Promise<number> =>
    send(0, 'PATCH', 'application/merge-patch+json', { data: { [key]: '' } }, more)
  const keys = async (): Promise<string[]> => Object.keys((await maps.get('default', 'busy')).data ?? {})
  return { seen, send, patch, keys, maps }
}

it('applies each of many concurrent patches in few attempts', async () => {
  const { seen, patch, keys } = await start(1)
  expect(new Set(await Promise.all(range(150).map((at) => patch(`k${at}`))))).toEqual(new Set([200]))
  expect(await keys()).toHaveLength(151)
  // Most take two. A stalled machine can end a turn early.
  expect(seen.commits).toBeLessThan(150 * 3)
})

it('applies all types of patches through three API servers', async () => {
  const { send, keys } = await start(3)
  const statuses = await Promise.all(
    range(60).flatMap((at) => [
      send(at, 'PATCH', 'application/strategic-merge-patch+json', { data: { [`s${at}`]: '' } }),
      send(at, 'PATCH', 'application/json-patch+json', [{ op: 'add', path: `/data/j${at}`, value: '' }]),
      send(
        at,
        'PATCH',
        'application/apply-patch+yaml',
        { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { [`a${at}`]: '' } },
        { query: `?fieldManager=m${at}` },
      ),
    ]),
  )
  expect(new Set(statuses)).toEqual(new Set([200]))
  expect(await keys()).toHaveLength(181)
})

it('applies all updates without a resourceVersion, but only one with the same', async () => {
  const { send, maps } = await start(3)
  const update = (given: object) =>
    Promise.all(range(90).map((at) => send(at, 'PUT', 'application/json', { metadata: given, data: { at: `${at}` } })))
  const conditional = await update((await maps.get('default', 'busy')).metadata)
  expect(conditional.toSorted((a, b) => a - b)).toEqual([200, ...range(89).map(() => 409)])
  expect(new Set(await update(metadata))).toEqual(new Set([200]))
})

it('deletes an object while patches compete for it', async () => {
  const { patch, send } = await start(1)
  const statuses = await Promise.all([...range(80).map((at) => patch(`k${at}`)), send(0, 'DELETE', 'application/json', {})])
  expect(statuses.at(-1)).toBe(200)
  expect(statuses).not.toContain(409)
})

it('does not store a write whose client has left', async () => {
  const leaving = new AbortController()
  const { patch, keys } = await start(1, async () => leaving.abort())
  await expect(patch('late', { signal: leaving.signal })).rejects.toThrow('connection to the API server was lost')
  expect(await keys()).toEqual(['first'])
})

it('does not store a write that has timed out', async () => {
  let release = (): void => undefined
  const { patch, keys } = await start(1, async ({ late }) => late !== undefined && new Promise<void>((resolve) => (release = resolve)))
  expect(await patch('late', { query: '?timeout=50ms' })).toBe(504)
  release()
  expect(await patch('next')).toBe(200)
  expect(await keys()).toEqual(['first', 'next'])
})

it('lets a webhook write the object that it is admitting', async () => {
  let calls = 0
  // The first nested write makes the outer one queue, so that the second one arrives during its turn.
  const { patch, keys } = await start(
    1,
    async ({ outer }): Promise<unknown> => outer !== undefined && ++calls <= 2 && patch(`nested${calls}`),
  )
  expect(await patch('outer')).toBe(200)
  expect((await keys()).sort()).toEqual(['first', 'nested1', 'nested2', 'outer'])
})

it('does not make other writes wait for one whose webhook hangs', async () => {
  const [hanging, continuing] = [new AbortController(), new AbortController()]
  const [isHanging, mayContinue] = [once(hanging.signal, 'abort'), once(continuing.signal, 'abort')]
  let calls = 0
  const { patch, keys } = await start(1, async ({ slow }): Promise<unknown> => {
    if (slow === undefined) return undefined
    if (++calls === 1) return patch('rival')
    hanging.abort()
    return mayContinue
  })
  const slow = patch('slow')
  await isHanging
  expect(new Set(await Promise.all(range(20).map((at) => patch(`k${at}`))))).toEqual(new Set([200]))
  continuing.abort()
  expect(await slow).toBe(200)
  expect(await keys()).toHaveLength(23)
})

it('starts twice as many waiting writes each time that a turn times out', async () => {
  const virtual = new VirtualClock()
  const queues = new WriteQueues(virtual)
  const served = { info: { namespaced: true }, stored: { prefix: '/registry/configmaps/' } }
  const [first, ...others] = range(9).map(() => ({ served, ...metadata }) as unknown as QueuedWrite) as [QueuedWrite, ...QueuedWrite[]]
  expect(queues.takeTurn(first)).toBeUndefined()
  let started = 0
  for (const request of others) void queues.takeTurn(request)?.then(() => started++)
  expect([queues.isBusy(first), queues.isBusy({ ...first, name: 'other' })]).toEqual([true, false])
  const counts: number[] = []
  for (const ms of [499, 1, 500, 500, 500]) {
    await virtual.advance(ms)
    counts.push(started)
  }
  expect([counts, queues.isBusy(first)]).toEqual([[0, 1, 3, 7, 8], false])
})

describe('the result of a write', () => {
  const served = { info: { namespaced: true }, stored: { prefix: '/registry/configmaps/' } }
  const newWrite = (of: object = served) => ({ served: of, ...metadata }) as unknown as QueuedWrite
  const newSnapshot = () => ({ isLive: true }) as Snapshot

  /** Queues the writes, and gives the first of them its turn after all have arrived. */
  function queued(writes: readonly QueuedWrite[]) {
    const queues = new WriteQueues(new VirtualClock())
    const opener = newWrite()
    void queues.takeTurn(opener)
    const turns = writes.map((write) => Promise.resolve(queues.takeTurn(write)))
    queues.leave(opener)
    return { queues, turns }
  }

  it('passes through no-ops, but not to a write that arrived after it was read', async () => {
    const [writer, noOp, last, late] = [newWrite(), newWrite(), newWrite(), newWrite()]
    const { queues, turns } = queued([writer, noOp, last])
    turns.push(Promise.resolve(queues.takeTurn(late)))
    const snapshot = newSnapshot()
    for (const write of [writer, noOp, last]) queues.leave(write, snapshot)
    expect(await Promise.all(turns)).toEqual([undefined, snapshot, snapshot, undefined])
  })

  it('does not pass to a write under another revision of the CRD', async () => {
    const writer = newWrite()
    const { queues, turns } = queued([writer, newWrite({ ...served, stored: { ...served.stored } })])
    queues.leave(writer, newSnapshot())
    expect(await turns[1]).toBeUndefined()
  })

  it('does not pass to every fifth write, so that other API servers can win', async () => {
    const writes = range(11).map(() => newWrite())
    const { queues, turns } = queued(writes)
    for (const write of writes) queues.leave(write, newSnapshot())
    expect((await Promise.all(turns)).flatMap((snapshot, at) => (snapshot ? [] : [at]))).toEqual([0, 5, 10])
  })
})
