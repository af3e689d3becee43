/** Changes CRDs through one API server, while another one receives those changes only when it waits for them. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { widget, widgetDefinition, widgets, widgetsName } from '../../client/testdata/widgets.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { FaultyStore } from '../testdata/faulty-store.js'
import { isTrue } from './conditions.js'

const never = () => new Promise(() => undefined)
const withSpec = (spec) => ({ ...widgetDefinition, spec: { ...widgetDefinition.spec, ...spec } })

async function setUp() {
  const clock = new VirtualClock()
  const shared = openMemoryStore({ clock })
  const { store } = new FaultyStore(shared)
  const { watch } = store
  let limit = Number.POSITIVE_INFINITY
  let wake = () => undefined
  /** Delivers the changes of CRDs up to a revision, and holds the later ones. */
  const deliverUpTo = (revision) => {
    limit = revision
    wake()
  }
  store.watch = async function* (prefix, options) {
    for await (const batch of watch(prefix, options)) {
      // The servers would otherwise keep undoing each other's APIServices for as long as they disagree.
      if (prefix.includes('apiservices') && batch.events.length > 0) continue
      while (prefix.includes('customresourcedefinitions') && batch.revision > limit) await new Promise((resolve) => (wake = resolve))
      yield batch
    }
  }
  const first = await testApiServer(clock, { store: shared })
  const lagging = await testApiServer(clock, { store })
  onTestFinished(() => Promise.all([first.stop(), lagging.server.stop({ crash: true })]))
  const { cacher } = lagging.server.resources.find(resources.customResourceDefinitions).stored
  const fresh = cacher.fresh.bind(cacher)
  cacher.fresh = () => {
    deliverUpTo(Number.POSITIVE_INFINITY)
    return fresh()
  }
  const definitions = first.client.resource(resources.customResourceDefinitions)
  const until = (check) => vi.waitUntil(check, { interval: 1, timeout: 10_000 })
  return {
    clock,
    store,
    lagging,
    definitions,
    until,
    deliverUpTo,
    hold: () => deliverUpTo(0),
    isHolding: () => Number.isFinite(limit),
    /** The server's own work on a terminating CRD would make it catch up. */
    stallOwnRequests() {
      vi.spyOn(lagging.server.access.client, 'resource').mockReturnValue({ get: never, create: never, update: never, delete: never })
    },
    async establish(definition = widgetDefinition) {
      await definitions.create(definition)
      await until(async () => isTrue(await definitions.get('', widgetsName), 'Established'))
    },
    async remove() {
      const { body } = await first.client.raw({
        method: 'DELETE',
        path: `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${widgetsName}`,
      })
      const { metadata } = JSON.parse(new TextDecoder().decode(body))
      await until(async () => (await definitions.list()).items.length === 0)
      return { terminatingAt: Number(metadata.resourceVersion), deletedAt: await shared.revision() }
    },
    async get(path, headers) {
      const { status, body } = await lagging.transport.request({ method: 'GET', path, headers })
      return { status, text: new TextDecoder().decode(body) }
    },
  }
}

it('serves a new CRD and lists it in discovery as soon as any server shows it as established', async () => {
  const t = await setUp()
  const aggregated = { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' }
  for (const [path, headers] of [
    ['/apis/example.com/v1/widgets'],
    ['/apis/example.com/v1'],
    ['/apis/example.com'],
    ['/apis'],
    ['/apis', aggregated],
    ['/openapi/v3'],
  ]) {
    t.hold()
    await t.establish()
    expect(await t.get(path, headers), path).toEqual({ status: 200, text: expect.stringContaining('example.com') })
    await t.remove()
    await t.until(() => !t.lagging.server.resources.find(widgets))
  }
})

it('serves a version and a subresource as soon as they are added', async () => {
  const t = await setUp()
  await t.establish()
  await t.lagging.client.resource(widgets).create(widget)
  const [version] = widgetDefinition.spec.versions
  const added = { ...version, name: 'v2', storage: false }
  for (const [change, path] of [
    [added, 'v2/namespaces/default/widgets/a'],
    [{ ...added, subresources: { status: {} } }, 'v2/namespaces/default/widgets/a/status'],
  ]) {
    t.hold()
    await t.definitions.patch('', widgetsName, { type: 'merge', body: { spec: { versions: [version, change] } } })
    expect((await t.get(`/apis/example.com/${path}`)).status, path).toBe(200)
  }
})

it('serves a CRD that was created again with another scope', async () => {
  const t = await setUp()
  await t.establish()
  await t.lagging.client.resource(widgets).list()
  t.hold()
  await t.remove()
  await t.establish(withSpec({ scope: 'Cluster' }))
  expect(await t.lagging.client.resource(widgets).create({ ...widget, metadata: { name: 'a' } })).toMatchObject({ kind: 'Widget' })
})

it('accepts objects of a CRD that was created again while the server still sees it as terminating', async () => {
  const t = await setUp()
  await t.establish()
  await t.lagging.client.resource(widgets).list()
  t.hold()
  const { terminatingAt } = await t.remove()
  await t.establish()
  t.stallOwnRequests()
  t.deliverUpTo(terminatingAt)
  await t.until(() => t.lagging.server.resources.find(widgets).isTerminating)
  expect(await t.lagging.client.resource(widgets).create(widget)).toMatchObject(widget)
})

it('follows a waiting request to a CRD that was created again', async () => {
  const t = await setUp()
  await t.establish()
  await t.until(() => t.lagging.server.resources.find(widgets))
  t.hold()
  const { deletedAt } = await t.remove()
  await t.establish()
  t.stallOwnRequests()
  // The watch caches of the old CRD never finish their first list.
  const { range } = t.store
  t.store.range = (...args) => (t.isHolding() ? never() : range(...args))
  const listed = t.get('/apis/example.com/v1/widgets')
  await t.clock.advance(0)
  t.deliverUpTo(deletedAt)
  expect((await listed).status).toBe(200)
})

it('does not call the store for a served custom resource or for a path that no CRD can have', async () => {
  const t = await setUp()
  await t.establish()
  await t.lagging.client.resource(widgets).list()
  const revision = vi.spyOn(t.store, 'revision')
  const paths = ['/apis/example.com/v1/widgets?resourceVersion=0', '/apis/apps/v1', '/apis/apps/v1/widgets', '/api/v1/widgets', '/widgets']
  expect((await Promise.all(paths.map((path) => t.get(path)))).map(({ status }) => status)).toEqual([200, 200, 404, 404, 404])
  expect(revision).not.toHaveBeenCalled()
})

it('serves discovery from memory and responds with 503 instead of 404 while the store does not respond', async () => {
  const t = await setUp()
  let respond
  const revision = await t.store.revision()
  vi.spyOn(t.store, 'revision').mockReturnValueOnce(new Promise((resolve) => (respond = () => resolve(revision))))
  const waiting = t.get('/apis')
  await t.clock.advance(2_000)
  expect((await waiting).status).toBe(200)
  // No time passes for later requests.
  expect((await t.get('/apis/example.com/v1/widgets')).status).toBe(503)
  respond()
  await t.clock.advance(0)
  expect((await t.get('/apis/example.com/v1/widgets')).status).toBe(404)
})
