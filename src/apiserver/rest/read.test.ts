/** Tests paginated lists and the initial events of watches. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const path = '/api/v1/namespaces/default/configmaps'
const decoder = new TextDecoder()

let api: TestApiServer
beforeAll(async () => {
  api = await testApiServer()
  for (const name of ['a', 'b', 'c']) await send('POST', path, { metadata: { name, labels: { is: name } } })
})
afterAll(() => api.stop())

async function send(method: 'GET' | 'POST' | 'DELETE', to: string, body?: object) {
  const bytes = body ? { body: new TextEncoder().encode(JSON.stringify(body)) } : {}
  const answer = await api.transport.request({ method, path: to, headers: { 'content-type': 'application/json' }, ...bytes })
  return JSON.parse(decoder.decode(answer.body)) as UnknownObject & { metadata: { continue?: string }; items: UnknownObject[] }
}

it('a list that selects one name has no continue token, even at an exact resourceVersion', async () => {
  const { metadata } = await send('GET', path)
  const at = `resourceVersion=${metadata.resourceVersion}&resourceVersionMatch=Exact&limit=1`
  expect((await send('GET', `${path}?${at}`)).metadata.continue).toBeDefined()
  expect((await send('GET', `${path}?${at}&fieldSelector=metadata.name%3Da`)).metadata.continue).toBeUndefined()
})

it('JSON responses end with a newline, including cached objects', async () => {
  for (const [method, to] of [
    ['GET', `${path}/a`],
    ['GET', path],
    ['POST', `${path}?dryRun=All`],
  ] as const) {
    const body = method === 'POST' ? { body: new TextEncoder().encode('{"metadata":{"name":"d"}}') } : {}
    const answer = await api.transport.request({ method, path: to, headers: { 'content-type': 'application/json' }, ...body })
    expect(decoder.decode(answer.body)).toMatch(/}\n$/)
  }
})

it.each([
  ['the last that there is', 'labelSelector=is%3Dc', ['c'], false],
  ['others that may match', 'labelSelector=is%3Da', ['a'], true],
  ['others, but one was asked for', 'fieldSelector=metadata.name%3Da', ['a'], false],
  ['others, but no pages of version 0', 'labelSelector=is%3Da&resourceVersion=0', ['a'], false],
])('a page has a continue token if more objects may follow: %s', async (_, query, names, goesOn) => {
  const { metadata, items } = await send('GET', `${path}?limit=1&${query}`)
  expect(items.map((item) => item.metadata.name)).toEqual(names)
  expect(metadata.continue !== undefined).toBe(goesOn)
})

/** Returns a watch's events up to the first bookmark. */
async function eventsToBookmark(query: string) {
  const abort = new AbortController()
  const found: { type: string; object: UnknownObject }[] = []
  const { body } = await api.transport.stream({ method: 'GET', path: `${path}?watch=1&${query}`, signal: abort.signal })
  let text = ''
  for await (const chunk of body) {
    text += decoder.decode(chunk)
    const lines = text.split('\n')
    text = lines.pop() ?? ''
    for (const line of lines) found.push(JSON.parse(line) as (typeof found)[number])
    if (found.at(-1)?.type === 'BOOKMARK') break
  }
  abort.abort()
  return found
}

it.each(['', 'resourceVersion=0&', 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan&'])(
  'ends the initial events with a bookmark if bookmarks are allowed: ?%s',
  async (query) => {
    const events = await eventsToBookmark(`${query}labelSelector=is%3Db&allowWatchBookmarks=true`)
    expect(events.map(({ type }) => type)).toEqual(['ADDED', 'BOOKMARK'])
    expect(events[1]?.object.metadata.annotations).toEqual({ 'k8s.io/initial-events-end': 'true' })
  },
)

it('a get with an invalid resourceVersion is Invalid', async () => {
  expect(await send('GET', `${path}/a?resourceVersion=x`)).toMatchObject({ code: 422, details: { name: 'a', kind: 'configmaps' } })
})

it('the Status of a deletion has the resourceVersion from which the object is gone', async () => {
  const created = await send('POST', path, { metadata: { name: 'brief' } })
  expect((await send('DELETE', `${path}/brief?dryRun=All`)).metadata).toEqual({ resourceVersion: created.metadata.resourceVersion })
  const { metadata } = await send('DELETE', `${path}/brief`)
  expect(Number(metadata.resourceVersion)).toBeGreaterThan(Number(created.metadata.resourceVersion))
})

it.each(['/nothing', '/apis/example.com/v1/widgets', '/healthz/nothing'])('the unknown path %s gets a Status', async (unknown) => {
  expect(await send('GET', unknown)).toMatchObject({ kind: 'Status', code: 404, reason: 'NotFound', message: '404 page not found' })
})
