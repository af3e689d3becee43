import { expect, test } from 'vitest'
import { configMapsIn, storesIn } from './config-maps.js'

const path = '/api/v1/namespaces/shop/configmaps'
const settings = { metadata: { name: 'settings' }, data: { DB_URL: 'postgres://db:5432' } }
const pod = { metadata: { namespace: 'shop' }, spec: { containers: [{ name: 'main', envFrom: [{ configMapRef: { name: 'settings' } }] }] } }

test.each([
  ['are listed once for all readers', 200, [path]],
  ['are read singly from a bundle of an earlier release', 501, [path, `${path}/settings`]],
  ['are read singly by a user who cannot list them', 403, [path, `${path}/settings`]],
])("a namespace's ConfigMaps %s", async (_, code, expected) => {
  const requested: string[] = []
  const list = { status: code, body: JSON.stringify(code === 200 ? { items: [settings] } : { kind: 'Status', code }) }
  const text = async (each: string) => {
    requested.push(each)
    return each === path ? list : { status: 200, body: JSON.stringify(settings) }
  }
  const cluster = { text, pods: [pod], metadata: async () => [] } as never
  expect(await storesIn(cluster, 'shop')).toMatchObject([{ name: 'settings', data: settings.data }])
  await configMapsIn(cluster, 'shop')
  expect(requested).toEqual(expected)
})
