import { expect, it, onTestFinished } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'

it('returns the new resourceVersion of a pod from its binding and its eviction', async () => {
  const { client, stop } = await testApiServer()
  onTestFinished(stop)
  const pods = client.resource<Pod>(resources.pods)
  const metadata = { name: 'a', namespace: 'default' }
  await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  await pods.create({ metadata, spec: { containers: [{ name: 'c', image: 'i' }] } })
  for (const [subresource, body] of Object.entries({
    binding: { apiVersion: 'v1', kind: 'Binding', metadata, target: { name: 'n' } },
    eviction: { apiVersion: 'policy/v1', kind: 'Eviction', metadata },
  })) {
    const status = await pods.createSubresource<object, KubeObject>('default', 'a', subresource, body)
    expect(status.metadata.resourceVersion).toBe((await pods.get('default', 'a')).metadata.resourceVersion)
  }
})
