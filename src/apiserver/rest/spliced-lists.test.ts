import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { decodeProtobuf, protobufType } from '../../api/codec/protobuf.js'
import type { KubeObject } from '../../api/object.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'

const configMaps = { group: '', version: 'v1', resource: 'configmaps' }
const path = '/api/v1/namespaces/default/configmaps'
const tableType = 'application/json;as=Table;v=v1;g=meta.k8s.io'
const partialType = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io'
const names = ['a', 'b', 'with "quotes"}']

interface Table {
  readonly rows: readonly { readonly cells: readonly unknown[]; readonly object: KubeObject | null }[]
}

describe('lists in other forms than JSON', () => {
  let api: TestApiServer
  beforeEach(async () => {
    api = await testApiServer()
    const client = api.client.resource<KubeObject & { data: object }>(configMaps)
    for (const [i, note] of names.entries())
      await client.create({ metadata: { name: `c${i}`, namespace: 'default', annotations: { note } }, data: { text: `grüße ${note}` } })
  })
  afterEach(() => api.stop())

  const get = async (accept: string, query = '') => {
    const { body } = await api.transport.request({ method: 'GET', path: `${path}${query}`, headers: { accept } })
    return body
  }
  const json = async <T>(accept: string, query = '') => JSON.parse(new TextDecoder().decode(await get(accept, query))) as T
  const plain = () => json<{ items: KubeObject[] }>('application/json')

  it('have the same metadata as JSON, including special characters', async () => {
    const { items } = await plain()
    const metadata = items.map((item) => item.metadata)
    const partial = await json<{ items: KubeObject[] }>(partialType)
    expect(partial.items.map((item) => item.metadata)).toEqual(metadata)
    expect(await json(partialType, '?labelSelector=none')).toMatchObject({ items: null })
    const table = await json<Table>(tableType)
    expect(table.rows.map(({ object }) => object?.metadata)).toEqual(metadata)
    const whole = await json<Table>(tableType, '?includeObject=Object')
    expect(whole.rows.map(({ object }) => object)).toEqual(items.map((item) => ({ kind: 'ConfigMap', apiVersion: 'v1', ...item })))
    expect((await json<Table>(tableType, '?includeObject=None')).rows.map(({ object }) => object)).toEqual([null, null, null])
  })

  it('have null items in an empty PartialObjectMetadataList', async () => {
    expect(await json(partialType, '?labelSelector=no%3Dsuch')).toMatchObject({ kind: 'PartialObjectMetadataList', items: null })
    expect(await json(tableType, '?labelSelector=no%3Dsuch')).toMatchObject({ rows: [] })
  })

  it('contain the same objects in protobuf', async () => {
    const list = await plain()
    const { items } = decodeProtobuf(await get(protobufType)) as unknown as typeof list
    expect(items).toMatchObject(list.items)
    expect(decodeProtobuf(await get(protobufType, '?limit=1'))).toMatchObject({
      metadata: { remainingItemCount: 2 },
      items: [list.items[0]],
    })
  })

  it('reflect an update to an object that was listed before', async () => {
    await get(tableType)
    await get(protobufType)
    await api.client.resource(configMaps).patch('default', 'c0', { type: 'merge', body: { data: { more: 'x' } } })
    expect((await json<Table>(tableType)).rows.map(({ cells }) => cells[1])).toEqual([2, 1, 1])
    expect(decodeProtobuf(await get(protobufType))).toMatchObject(await plain())
  })
})
