import { expect, it, onTestFinished } from 'vitest'
import type { Pod, PodSpec } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { testApiServer } from '../../../client/testdata/api-server.js'

it('accepts only an empty overhead in a pod without a RuntimeClass', async () => {
  const { client, stop } = await testApiServer()
  onTestFinished(stop)
  await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  const create = (more: Partial<PodSpec>): Promise<Pod> =>
    client
      .resource<Pod>(resources.pods)
      .create({ metadata: { name: 'a', namespace: 'default' }, spec: { containers: [{ name: 'c', image: 'i' }], ...more } })
  await expect(create({ overhead: { cpu: '1' } })).rejects.toThrow('Pod Overhead set without corresponding RuntimeClass')
  await expect(create({ overhead: {} })).resolves.toMatchObject({ metadata: { name: 'a' } })
})
