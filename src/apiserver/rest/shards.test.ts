import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { shardHash } from '../../api/selectors/shard.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const configMaps = '/api/v1/namespaces/default/configmaps'
const widgets = '/apis/example.com/v1/namespaces/default/widgets'
const halves = [
  "shardRange(object.metadata.uid, '0x0000000000000000', '0x8000000000000000')",
  "shardRange(object.metadata.uid, '0x8000000000000000', '0x10000000000000000')",
] as const
const inShard = (path: string, selector: string, more = '') => `${path}?shardSelector=${encodeURIComponent(selector)}${more}`
const halfOf = ({ metadata }: UnknownObject): number => Number(shardHash(metadata.uid ?? '') >> 63n)
const names = (objects: readonly UnknownObject[]) => objects.map(({ metadata }) => metadata.name)

let api: TestApiServer

async function request(path: string, accept = 'application/json', body?: object): Promise<string> {
  const sent = body ? ({ method: 'POST', body: Buffer.from(JSON.stringify(body)) } as const) : ({ method: 'GET' } as const)
  const response = await api.transport.request({ path, headers: { accept, 'content-type': 'application/json' }, ...sent })
  return Buffer.from(response.body).toString()
}
const list = async (path: string) => JSON.parse(await request(path)) as UnknownObject & { items: UnknownObject[] }

beforeAll(async () => {
  api = await testApiServer()
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }
  await request('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', undefined, {
    metadata: { name: 'widgets.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names: { plural: 'widgets', kind: 'Widget' }, versions: [version] },
  })
  await vi.waitFor(async () => expect(await request(widgets)).toContain('WidgetList'), { timeout: 10_000 })
  for (const name of 'abcdefghij') {
    await request(configMaps, undefined, { metadata: { name } })
    await request(widgets, undefined, { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name } })
  }
})
afterAll(() => api.stop())

it.each([configMaps, widgets])('splits %s by UID, from the cache and from the store', async (path) => {
  const { items, metadata } = await list(path)
  for (const [half, selector] of halves.entries()) {
    const expected = names(items.filter((item) => halfOf(item) === half))
    expect(expected).not.toEqual([])
    for (const more of ['', `&resourceVersion=${metadata.resourceVersion}&resourceVersionMatch=Exact`]) {
      const shard = await list(inShard(path, selector, more))
      expect(names(shard.items)).toEqual(expected)
      expect(shard.metadata).toMatchObject({ shardInfo: { selector } })
    }
  }
})

it('names the shard in protobuf, but not in a Table', async () => {
  expect(await request(inShard(configMaps, halves[0]), 'application/vnd.kubernetes.protobuf')).toContain(halves[0])
  expect(await request(inShard(configMaps, halves[0]), 'application/json;as=Table;g=meta.k8s.io;v=v1')).not.toContain('shardInfo')
})

it('sends each new object to the watch of its shard only', async () => {
  const path = '/api/v1/namespaces/default/secrets'
  const watches = halves.map((selector) => request(inShard(path, selector, '&watch=1&timeoutSeconds=2')))
  await vi.waitFor(() => expect(api.server.metrics.text()).toContain('apiserver_watch_shards_total{group="",resource="secrets"} 2'))
  for (const name of 'abcdefgh') await request(path, undefined, { metadata: { name } })
  const { items } = await list(path)
  for (const [half, text] of (await Promise.all(watches)).entries()) {
    const events = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { object: UnknownObject })
    expect(names(events.map(({ object }) => object))).toEqual(names(items.filter((item) => halfOf(item) === half)))
  }
})
