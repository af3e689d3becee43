import { expect, it, onTestFinished } from 'vitest'
import { resources } from '../../../client/resources.js'
import { makeApiServer } from '../../../client/testdata/api-server.js'

it('admits an object in the default namespace before the post-start hooks have run, and in no unknown namespace', async () => {
  const server = makeApiServer()
  onTestFinished(() => server.stop())
  const configMaps = server.access.client.resource(resources.configMaps)
  const create = (namespace) => configMaps.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name: 'early' } })
  await expect(create('other')).rejects.toThrow('namespaces "other" not found')
  expect((await create('default')).metadata).toMatchObject({ namespace: 'default', name: 'early' })
})
