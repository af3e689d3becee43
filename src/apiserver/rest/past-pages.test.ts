import { beforeEach, expect, it, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { openMemoryStore } from '../../storage/memory/memory.js'
import type { Store } from '../../storage/store.js'

const path = '/api/v1/namespaces/default/configmaps'

let api: TestApiServer
let store: Store
beforeEach(async () => {
  const clock = realClock()
  store = openMemoryStore({ clock })
  api = await testApiServer(clock, { store })
  for (const name of 'bcdef') await send('POST', path, { metadata: { name, labels: { old: 'yes' } } })
  return () => api.stop()
})

async function send(method, to: string, body?: object) {
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' }
  const response = await api.transport.request({ method, path: to, headers, ...(body ? { body: Buffer.from(JSON.stringify(body)) } : {}) })
  return JSON.parse(Buffer.from(response.body).toString())
}

async function changeEveryWay(): Promise<void> {
  await send('DELETE', `${path}/d`)
  await send('PATCH', `${path}/e`, { metadata: { labels: { old: null } } })
  for (const name of ['a', 'cc', 'g']) await send('POST', path, { metadata: { name, labels: { old: 'yes' } } })
}

/** Returns the pages that follow one. */
async function pagesAfter(first, query: string) {
  const pages = []
  for (let page = first; page.metadata.continue; pages.push(page))
    page = await send('GET', `${path}?${query}&continue=${page.metadata.continue}`)
  return pages
}

const listsOfStore = (spy) => spy.mock.calls.filter(([prefix]) => prefix.includes('configmaps')).length

it.each([
  ['limit=2', [3, 1, undefined]],
  ['limit=2&labelSelector=old%3Dyes', [undefined, undefined, undefined]],
])('continues %s at the revision of the first page, from the cache', async (query, remaining) => {
  const whole = await send('GET', path)
  const first = await send('GET', `${path}?${query}`)
  await changeEveryWay()
  await send('GET', path)
  const range = vi.spyOn(store, 'range')
  const pages = [first, ...(await pagesAfter(first, query))]
  expect(pages.flatMap(({ items }) => items)).toEqual(whole.items)
  expect(pages.map(({ metadata }) => metadata.remainingItemCount)).toEqual(remaining)
  expect(pages.every(({ metadata }) => metadata.resourceVersion === first.metadata.resourceVersion)).toBe(true)
  expect(listsOfStore(range)).toBe(0)
})

it.each([
  ['limit=2', 2, 2],
  ['limit=1&fieldSelector=metadata.name!%3Dd', 3, 500],
])('reads the same pages of %s from the store when the cache has dropped the events', async (query, reads, limit) => {
  const first = await send('GET', `${path}?${query}`)
  const fromCache = await pagesAfter(first, query)
  await changeEveryWay()
  for (let i = 0; i < 20; i++) await send('PATCH', `${path}/f`, { data: { large: String(i).padEnd(1_000_000) } })
  await send('GET', `${path}/f`)
  const range = vi.spyOn(store, 'range')
  expect(await pagesAfter(first, query)).toEqual(fromCache)
  expect(listsOfStore(range)).toBe(reads)
  expect(range.mock.lastCall[1].limit).toBe(limit)
})

it('expires a page when the store compacts its revision, although the cache still has it', async () => {
  const first = await send('GET', `${path}?limit=2`)
  await changeEveryWay()
  await store.compact(await store.revision())
  const expired = await send('GET', `${path}?limit=2&continue=${first.metadata.continue}`)
  expect(expired).toMatchObject({ code: 410, reason: 'Expired' })
  const names = (await pagesAfter(expired, 'limit=2')).flatMap(({ items }) => items.map(({ metadata }) => metadata.name))
  expect(names).toEqual(['cc', 'e', 'f', 'g'])
  expect(await send('GET', `${path}?resourceVersionMatch=Exact&resourceVersion=${first.metadata.resourceVersion}`)).toMatchObject({
    code: 410,
    message: 'The resourceVersion for the provided list is too old.',
  })
})

it('lists an exact revision that is newer than the cache from the store, and rejects one that is newer than the store', async () => {
  await send('GET', path)
  const { metadata } = await send('POST', '/api/v1/namespaces/default/secrets', { metadata: { name: 'other' } })
  const exact = (revision) => send('GET', `${path}?resourceVersionMatch=Exact&resourceVersion=${revision}`)
  expect(await exact(metadata.resourceVersion)).toMatchObject({
    metadata: { resourceVersion: metadata.resourceVersion },
    items: { length: 5 },
  })
  expect(await exact(Number(metadata.resourceVersion) + 1_000)).toMatchObject({ code: 504 })
})

it('reports a failure of the store as one, and not as a revision that is too new', async () => {
  const first = await send('GET', `${path}?limit=2`)
  vi.spyOn(store, 'get').mockRejectedValue(new Error('the disk is broken'))
  expect(await send('GET', `${path}?limit=2&continue=${first.metadata.continue}`)).toMatchObject({ code: 500 })
})

it('reads the store in several steps if a selector rejects all objects of the first', async () => {
  for (let i = 0; i < 500; i++) await send('POST', path, { metadata: { name: `a${i}` } })
  await send('GET', path)
  const { metadata } = await send('POST', '/api/v1/namespaces/default/secrets', { metadata: { name: 'other' } })
  const { items } = await send(
    'GET',
    `${path}?limit=2&labelSelector=old&resourceVersionMatch=Exact&resourceVersion=${metadata.resourceVersion}`,
  )
  expect(items.map((item) => item.metadata.name)).toEqual(['b', 'c'])
})
