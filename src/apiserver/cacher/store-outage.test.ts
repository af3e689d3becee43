import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import { realClock } from '../../base/real-clock.js'
import type { ResourceClient } from '../../client/client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import type { Engine } from '../../storage/engine/engine.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { FaultyStore } from '../testdata/faulty-store.js'

const clock = realClock()
const waiting = { timeout: 15_000, interval: 5 }
const crd = {
  metadata: { name: 'things.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind: 'Thing', plural: 'things' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
}

describe.each([
  { kind: 'ConfigMap', apiVersion: 'v1', group: '', resource: 'configmaps', prefix: '/registry/configmaps/' },
  { kind: 'Thing', apiVersion: 'example.com/v1', group: 'example.com', resource: 'things', prefix: '/registry/example.com/things/' },
])('a watch of a $kind on an API server that loses the store', ({ kind, apiVersion, group, resource, prefix }) => {
  let engine: Engine
  let link: FaultyStore
  let api: TestApiServer
  let objects: ResourceClient<UnknownObject>
  let start: number

  /** Writes as another API server would. Without `n` it deletes. */
  const write = async (name: string, n?: string, store = engine) => {
    const object = { kind, apiVersion, metadata: { name, namespace: 'default', labels: { n } } }
    const value = n === undefined ? undefined : new TextEncoder().encode(JSON.stringify(object))
    return (await store.commit({ key: `${prefix}default/${name}`, expect: 'any', value })).revision
  }

  /** Returns a list that collects the events, and the status code if the watch fails. */
  const watch = (from: number) => {
    const seen: string[] = []
    const follow = async () => {
      for await (const { type, object } of objects.watch({ namespace: 'default', resourceVersion: String(from) }))
        seen.push(`${type} ${object.metadata.name} ${object.metadata.labels?.['n']}`)
    }
    follow().catch((error: unknown) => seen.push(String(error instanceof StatusError ? error.code : error)))
    return seen
  }

  /** An established watch that has seen one event. */
  const openWatch = async () => {
    const seen = watch(start)
    const revision = await write('a', 'seen')
    await vi.waitUntil(() => seen.length > 0, waiting)
    seen.length = 0
    return { seen, revision }
  }

  /** Replays the history up to a revision into a new store, as restoring a snapshot does. */
  const restore = async (revision: number) => {
    const restored = openMemoryStore({ clock })
    for await (const { events } of engine.watch('', { from: 1, signal: new AbortController().signal })) {
      for (const event of events)
        await restored.commit({ key: event.key, expect: 'any', value: event.type === 'put' ? event.value : undefined })
      if (restored.durableRevision >= revision) break
    }
    return restored
  }

  const current = async () => (await objects.get('default', 'a')).metadata.labels?.['n']

  beforeEach(async () => {
    engine = openMemoryStore({ clock })
    link = new FaultyStore(engine)
    api = await testApiServer(clock, { store: link.store })
    if (group)
      await api.client.resource({ group: 'apiextensions.k8s.io', version: 'v1', resource: 'customresourcedefinitions' }).create(crd)
    objects = api.client.resource<UnknownObject>({ group, version: 'v1', resource })
    await vi.waitFor(() => objects.list(), waiting)
    start = await write('a', 'first')
  })

  afterEach(async () => {
    await api.stop()
    await engine.close()
  })

  it('gets every event from the history of the store, as does a watch that resumes inside the outage', async () => {
    const { seen } = await openWatch()
    link.disconnect()
    const inside = await write('a', '1')
    await write('a', '2')
    await write('short', '3')
    await write('short')
    link.connect(engine)
    expect(await current()).toBe('2')
    const resumed = watch(inside)
    const events = ['MODIFIED a 1', 'MODIFIED a 2', 'ADDED short 3', 'DELETED short 3']
    await expect.poll(() => [seen, resumed], waiting).toEqual([events, events.slice(1)])
  })

  it('ends with 410 when that history was compacted, as does a watch that resumes inside the gap', async () => {
    const { seen } = await openWatch()
    link.disconnect()
    const inside = await write('a', '1')
    await write('a', '2')
    await engine.compact(await write('a', '3'))
    link.connect(engine)
    expect(await current()).toBe('3')
    const resumed = watch(inside)
    await expect.poll(() => [seen, resumed], waiting).toEqual([['410'], ['410']])
  })

  it('ends with 410 when the store goes back to an earlier revision, and reads return the restored state', async () => {
    for (let i = 0; i < 20; i++) await write('other', String(i))
    const before = start
    start = engine.durableRevision
    const { seen, revision } = await openWatch()
    link.disconnect()
    const restored = await restore(before)
    link.connect(restored)
    expect(await current()).toBe('first')
    const resumed = watch(revision)
    await expect.poll(() => [seen, resumed], waiting).toEqual([['410'], ['410']])
    const fresh = watch(Number((await objects.list()).resourceVersion))
    await write('a', 'restored', restored)
    await expect.poll(() => fresh, waiting).toEqual(['MODIFIED a restored'])
  })

  it('ends with 410 when a restored store has used the same revisions for other writes', async () => {
    const { seen, revision } = await openWatch()
    link.disconnect()
    const restored = await restore(revision - 1)
    expect(await write('a', 'other', restored)).toBe(revision)
    link.connect(restored)
    expect(await current()).toBe('other')
    await expect.poll(() => seen, waiting).toEqual(['410'])
  })
})
