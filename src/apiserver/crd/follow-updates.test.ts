import { expect, it, onTestFinished, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { widget, widgetDefinition, widgets, widgetsName } from '../../client/testdata/widgets.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import { faultRules } from '../faults/fault-rule.js'
import type { ApiServerOptions } from '../server.js'
import { FaultyStore } from '../testdata/faulty-store.js'

async function setUp(options: Partial<ApiServerOptions> = {}) {
  const clock = new VirtualClock()
  const { store } = new FaultyStore(openMemoryStore({ clock }))
  const { server, client } = await testApiServer(clock, { store, ...options })
  onTestFinished(() => server.stop())
  const definitions = client.resource(resources.customResourceDefinitions)
  await definitions.create(widgetDefinition)
  await vi.waitUntil(() => server.resources.find(widgets), { timeout: 10_000 })
  const objects = client.resource(widgets)
  const { metadata } = await objects.create(widget)
  return {
    server,
    client,
    clock,
    definitions,
    objects,
    revision: Number(metadata.resourceVersion),
    update: () => definitions.patch('', widgetsName, { type: 'merge', body: { spec: { names: { shortNames: ['w'] } } } }),
    /** Starts the watch cache with an initial list that never returns. */
    stallCache(): void {
      vi.spyOn(store, 'range').mockReturnValueOnce(new Promise(() => undefined))
      void server.resources.find(widgets)?.stored.cacher.ready()
    },
  }
}

it('serves the requests that wait for a cache when a CRD update replaces it', async () => {
  const { server, objects, update, stallCache } = await setUp()
  stallCache()
  const waiting = [
    objects.list(),
    objects.get('default', 'a'),
    objects.watch({ resourceVersion: '0' })[Symbol.asyncIterator]().next(),
    server.catchUp(),
  ]
  await update()
  expect(await Promise.all(waiting)).toMatchObject([{ items: [widget] }, widget, { value: { type: 'ADDED' } }, undefined])
})

it('ends the requests that wait for a revision when their CRD is deleted', async () => {
  const { server, definitions, objects, revision } = await setUp()
  const future = { resourceVersion: String(revision + 1000) }
  const waiting = Promise.allSettled([objects.list(future), objects.watch(future)[Symbol.asyncIterator]().next()])
  await definitions.delete('', widgetsName)
  expect(await waiting).toMatchObject([{ reason: { code: 404 } }, { value: { done: true } }])
  expect(server.metrics.text()).not.toContain('widgets')
})

it('responds with 503 to the requests that wait for a cache when the server stops', async () => {
  const { server, objects, stallCache } = await setUp()
  stallCache()
  const waiting = Promise.allSettled([objects.list()])
  await server.stop()
  expect(await waiting).toMatchObject([{ reason: { code: 503 } }])
})

it('keeps the metric series of an updated CRD, and drops those of a deleted one', async () => {
  const { server, definitions, update } = await setUp()
  const before = server.resources.find(widgets)
  await update()
  await vi.waitUntil(() => server.resources.find(widgets) !== before, { timeout: 10_000 })
  expect(server.metrics.text()).toMatch(/^apiserver_request_total.*"widgets".*"POST".* 1$/m)
  await definitions.delete('', widgetsName)
  await vi.waitUntil(() => !server.resources.find(widgets), { timeout: 10_000 })
  expect(server.metrics.text().match(/.*widgets.*/)?.[0]).toBeUndefined()
})

it('logs no warnings after the FaultRule CRD is deleted', async () => {
  const warn = vi.fn()
  const { server, clock, definitions } = await setUp({ faults: true, logger: { ...silentLogger, warn } })
  await definitions.delete('', 'faultrules.test.quorate.dev')
  await vi.waitUntil(() => !server.resources.find(faultRules), { timeout: 10_000 })
  await clock.advance(5_000)
  expect(warn).not.toHaveBeenCalled()
})

it('keeps a built-in resource when a CRD of the same name is deleted', async () => {
  const { client, clock, definitions } = await setUp()
  const metadata = { name: 'ingresses.networking.k8s.io', annotations: { 'api-approved.kubernetes.io': 'unapproved' } }
  await definitions.create({
    metadata,
    spec: { ...widgetDefinition.spec, group: 'networking.k8s.io', names: { plural: 'ingresses', kind: 'Ingress' } },
  })
  await clock.advance(1_000)
  await definitions.delete('', metadata.name)
  await vi.waitUntil(async () => (await definitions.list()).items.length === 1, { timeout: 10_000 })
  expect((await client.raw({ method: 'GET', path: '/apis/networking.k8s.io/v1/ingresses' })).status).toBe(200)
})
