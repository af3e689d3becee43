import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../client.js'
import { resources } from '../resources.js'
import { restClient } from '../rest-client.js'
import { type TestApiServer, testApiServer } from '../testdata/api-server.js'
import { answer, FaultyTransport } from '../testdata/faulty-transport.js'
import { type InformerFactory, informerFactory } from './informers.js'

const map = (name: string, value = '', namespace = 'default'): ConfigMap => ({ metadata: { name, namespace }, data: { value } })

describe('informers', () => {
  let api: TestApiServer
  let transport: FaultyTransport
  let client: Client
  let factory: InformerFactory
  let notifications: string[]
  beforeEach(async () => {
    api = await testApiServer()
    transport = new FaultyTransport(api.transport)
    client = restClient(transport)
    factory = informerFactory({ client, clock: realClock(), random: seededRandom(1), logger: silentLogger })
    notifications = []
  })
  afterEach(async () => {
    factory.stop()
    await api.stop()
  })

  const maps = () => client.resource<ConfigMap>(resources.configMaps)
  const listen = (of = factory) => {
    const informer = of.informer<ConfigMap>(resources.configMaps, { namespace: 'default' })
    informer.addHandler({
      onAdd: ({ metadata }, initial) => notifications.push(`+${metadata.name}${initial ? '!' : ''}`),
      onUpdate: (object, old) => notifications.push(`~${object.metadata.name} ${old.data?.value}→${object.data?.value}`),
      onDelete: ({ metadata }) => notifications.push(`-${metadata.name}`),
    })
    return informer
  }
  const expectEvents = (...events: string[]) => vi.waitFor(() => expect(notifications).toEqual(events), { interval: 2 })

  it('delivers the initial list and every change, and updates the cache first', async () => {
    await maps().create(map('a', '1'))
    const informer = listen()
    expect(informer.synced).toBe(false)
    factory.start()
    await factory.synced()
    expect(informer.synced).toBe(true)
    expect(notifications).toEqual(['+a!'])
    await maps().create(map('b', '1'))
    await maps().patch('default', 'a', { type: 'merge', body: { data: { value: '2' } } })
    await maps().delete('default', 'b')
    await expectEvents('+a!', '+b', '~a 1→2', '-b')
    expect(informer.lister.get('default/a')?.data).toEqual({ value: '2' })
    expect(informer.lister.get('default/b')).toBeUndefined()
    expect(Number(informer.resourceVersion)).toBeGreaterThan(0)
  })

  it('replays the cache to a late handler, and does not call a removed one', async () => {
    await maps().create(map('a'))
    const informer = listen()
    factory.start()
    await factory.synced()
    const late: string[] = []
    const remove = informer.addHandler({ onAdd: ({ metadata }) => late.push(metadata.name ?? '') })
    expect(late).toEqual(['a'])
    remove()
    await maps().create(map('b'))
    await expectEvents('+a!', '+b')
    expect(late).toEqual(['a'])
  })

  it('indexes by namespace and by any function, whenever the index was added', async () => {
    const informer = factory.informer<ConfigMap>(resources.configMaps)
    informer.addIndex('value', (object) => (object.data?.value ? [object.data.value] : []))
    factory.start()
    await factory.synced()
    await maps().create(map('a', 'x'))
    await maps().create(map('b', 'x', 'kube-public'))
    await vi.waitFor(() => expect(informer.lister.by('value', 'x')).toHaveLength(2), { interval: 2 })
    expect(informer.lister.list('kube-public').map(({ metadata }) => metadata.name)).toEqual(['b'])
    informer.addIndex('name', ({ metadata }) => [metadata.name ?? ''])
    expect(informer.lister.by('name', 'a')).toHaveLength(1)
    await maps().patch('default', 'a', { type: 'merge', body: { data: { value: 'y' } } })
    await vi.waitFor(() => expect(informer.lister.by('value', 'y')).toHaveLength(1), { interval: 2 })
    expect(informer.lister.by('value', 'x').map(({ metadata }) => metadata.name)).toEqual(['b'])
    expect(() => informer.lister.by('none', '')).toThrow('no index')
  })

  it('resumes a broken watch without relisting', async () => {
    listen()
    factory.start()
    await factory.synced()
    transport.cut()
    await api.client.resource<ConfigMap>(resources.configMaps).create(map('unseen'))
    await expectEvents('+unseen')
    expect(transport.paths.filter((path) => path.includes('sendInitialEvents'))).toHaveLength(1)
  })

  it('relists after an outage, because the store may have been restored', async () => {
    const informer = listen()
    const onRelist = vi.fn()
    informer.addHandler({ onRelist })
    factory.start()
    await factory.synced()
    transport.down = true
    transport.cut()
    await vi.waitUntil(() => transport.paths.length > 1, { interval: 2 })
    await api.client.resource<ConfigMap>(resources.configMaps).create(map('unseen'))
    transport.down = false
    await expectEvents('+unseen')
    expect(onRelist).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ isRestore: false }))
  })

  it('relists after 410 Gone and reports missed deletions', async () => {
    await maps().create(map('stays', '1'))
    await maps().create(map('goes'))
    const informer = listen()
    factory.start()
    await factory.synced()
    transport.down = true
    transport.cut()
    const direct = api.client.resource<ConfigMap>(resources.configMaps)
    await direct.delete('default', 'goes')
    await direct.patch('default', 'stays', { type: 'merge', body: { data: { value: '2' } } })
    await direct.create(map('new'))
    transport.intercept = expireResumedWatch
    transport.down = false
    await vi.waitFor(() => expect([...notifications].sort()).toEqual(['+goes!', '+new', '+stays!', '-goes', '~stays 1→2'].sort()), {
      interval: 5,
    })
    expect(informer.lister.list()).toHaveLength(2)
  })

  it('reports a delete and an add for an object that was recreated during an outage', async () => {
    await maps().create(map('a', '1'))
    listen()
    factory.start()
    await factory.synced()
    transport.down = true
    transport.cut()
    const direct = api.client.resource<ConfigMap>(resources.configMaps)
    await direct.delete('default', 'a')
    await direct.create(map('a', '2'))
    transport.intercept = expireResumedWatch
    transport.down = false
    await expectEvents('+a!', '-a', '+a')
  })

  it.each([422, 500])('falls back to a paged list if the server rejects a streaming list (%d)', async (code) => {
    for (let i = 0; i < 3; i++) await maps().create(map(`m${i}`))
    transport.intercept = ({ path }) => (path.includes('sendInitialEvents') ? answer(code, failureStatus(code, 'Invalid')) : undefined)
    const informer = listen()
    factory.start()
    await factory.synced()
    expect(informer.lister.list()).toHaveLength(3)
    await maps().create(map('later'))
    await vi.waitFor(() => expect(notifications).toContain('+later'), { interval: 2 })
  })

  it('backs off with jitter for up to 30 seconds while the server is down', async () => {
    const clock = new VirtualClock()
    transport.down = true
    const slow = informerFactory({ client, clock, random: seededRandom(7), logger: silentLogger })
    listen(slow)
    slow.start()
    const tries = () => transport.paths.filter((path) => path.includes('configmaps')).length
    await clock.advance(0)
    expect(tries()).toBe(1)
    await clock.advance(60_000)
    expect(tries()).toBeGreaterThan(4)
    expect(tries()).toBeLessThan(12)
    const before = tries()
    await clock.advance(120_000)
    expect(tries() - before).toBeGreaterThanOrEqual(4)
    expect(tries() - before).toBeLessThanOrEqual(8)
    slow.stop()
  })

  it('reports errors, and ends a back-off on request', async () => {
    const clock = new VirtualClock()
    const onError = vi.fn()
    transport.down = true
    const waiting = informerFactory({ client, clock, logger: silentLogger, onError })
    listen(waiting)
    waiting.start()
    await clock.advance(0)
    expect(onError).toHaveBeenCalledOnce()
    transport.down = false
    waiting.retryNow()
    await waiting.synced()
    waiting.stop()
  })

  it('survives a handler that throws, and shares one watch among all callers', async () => {
    const informer = factory.informer<ConfigMap>(resources.configMaps, { namespace: 'default' })
    informer.addHandler({
      onAdd() {
        throw new Error('broken')
      },
    })
    expect(listen()).toBe(informer)
    factory.start()
    await factory.synced()
    await maps().create(map('a'))
    await expectEvents('+a')
    expect(transport.paths.filter((path) => path.includes('watch=true'))).toHaveLength(1)
  })

  it('delivers no events after stop', async () => {
    listen()
    factory.start()
    await factory.synced()
    factory.stop()
    await maps().create(map('a'))
    await expect(factory.synced()).rejects.toThrow('stopped')
    expect(notifications).toEqual([])
  })
})

const failureStatus = (code: number, reason: string) => ({
  kind: 'Status',
  apiVersion: 'v1',
  status: 'Failure',
  reason,
  code,
  message: reason,
})
/** Rejects a resumed watch with 410 Gone, but allows a new one. */
const expireResumedWatch = ({ path }: { path: string }) =>
  path.includes('watch=true') && !path.includes('sendInitialEvents') ? answer(410, failureStatus(410, 'Expired')) : undefined
