import { afterEach, beforeEach, expect, it } from 'vitest'
import type { ConfigMap, PodTemplate } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

let api: TestApiServer
beforeEach(async () => {
  api = await testApiServer()
})
afterEach(() => api.stop())

it('limits the history of large objects, so an old watch gets 410 and a recent one resumes', async () => {
  const maps = api.client.resource<ConfigMap>(resources.configMaps)
  const revisions: string[] = []
  const metadata = { name: 'large', namespace: 'default' }
  // Start the cache now. A later start would begin at the revision that its first reader requests.
  await maps.list()
  await maps.create({ metadata })
  for (let i = 0; i < 20; i++) {
    const { metadata: written } = await maps.update({ metadata, data: { text: 'abcdefghijklmnopqrstuvwxyz'.charAt(i).repeat(900_000) } })
    revisions.push(written.resourceVersion ?? '')
  }
  const next = async (resourceVersion: string | undefined) => {
    const abort = new AbortController()
    for await (const { type, object } of maps.watch({
      namespace: 'default',
      resourceVersion: resourceVersion ?? '',
      signal: abort.signal,
    })) {
      abort.abort()
      return `${type} ${object.metadata.resourceVersion}`
    }
    return 'the end'
  }
  await expect(next(revisions[0])).rejects.toMatchObject({ reason: 'Expired', code: 410 })
  expect(await next(revisions.at(-2))).toBe(`MODIFIED ${revisions.at(-1)}`)
})

it('serves a watch from a write that predates the cache, even after a list', async () => {
  const templates = api.client.resource<PodTemplate>({ group: '', version: 'v1', resource: 'podtemplates' })
  const metadata = { name: 'a', namespace: 'default' }
  const template = { spec: { containers: [{ name: 'c', image: 'i' }] } }
  const { metadata: first } = await templates.create({ metadata, template })
  await templates.update({ metadata: { ...metadata, labels: { n: '1' } }, template })
  await templates.delete('default', 'a')
  expect((await templates.list()).items).toEqual([])
  const abort = new AbortController()
  const seen: string[] = []
  for await (const { type } of templates.watch({ resourceVersion: first.resourceVersion ?? '', signal: abort.signal })) {
    seen.push(type)
    if (seen.length === 2) abort.abort()
  }
  expect(seen).toEqual(['MODIFIED', 'DELETED'])
})

it('sends Table columns only with the first event of each watch, whether replayed or live', async () => {
  const maps = api.client.resource<ConfigMap>(resources.configMaps)
  const make = async (name: string) => (await maps.create({ metadata: { name, namespace: 'default' } })).metadata.resourceVersion ?? ''
  const first = await make('a')
  await make('b')
  const last = await make('c')
  const abort = new AbortController()
  /** Reports whether each of the first `count` events has column definitions. */
  const watch = async (from: string, count: number) => {
    const { body } = await api.transport.stream({
      method: 'GET',
      path: `/api/v1/namespaces/default/configmaps?watch=1&resourceVersion=${from}`,
      headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
      signal: abort.signal,
    })
    const decoder = new TextDecoder()
    const read = async () => {
      let text = ''
      for await (const chunk of body) {
        text += decoder.decode(chunk, { stream: true })
        const lines = text.split('\n').slice(0, -1)
        if (lines.length < count) continue
        return lines.map((line) => (JSON.parse(line) as { object: { columnDefinitions: unknown } }).object.columnDefinitions !== null)
      }
      return []
    }
    return { seen: read() }
  }
  const past = await watch(first, 4)
  const future = await watch(last, 2)
  await make('d')
  await make('e')
  expect(await past.seen).toEqual([true, false, false, false])
  expect(await future.seen).toEqual([true, false])
  abort.abort()
})
