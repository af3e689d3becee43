import { expect, it, onTestFinished, vi } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Transport } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { restClient } from '../../client/rest-client.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { ApiCache } from './api-cache.js'

async function remoteCache({ mayWatch }: { readonly mayWatch: boolean }) {
  const clock = new VirtualClock()
  const api = await testApiServer(clock)
  const watcher = mayWatch ? api.transport : api.server.transport({ name: 'visitor', groups: [] })
  const request = vi.fn<Transport['request']>((each) => api.transport.request(each))
  const cache = new ApiCache(restClient({ request, stream: (each) => watcher.stream(each), close: async () => undefined }), clock, {
    isRemote: true,
  })
  onTestFinished(async () => {
    await cache.close()
    await api.stop()
  })
  /** Returns the resources that are missing a second later. */
  const missing = () => clock.advance(1_000).then(() => cache.missing())
  return { api, cache, request, missing }
}

it('loads a remote cluster with lists, which servers compress, and then watches it', async () => {
  const { api, cache, request, missing } = await remoteCache({ mayWatch: true })
  await expect.poll(missing).toEqual([])
  expect(request).toHaveBeenCalledWith(expect.objectContaining({ path: '/api/v1/pods?limit=500' }))
  await api.client.resource(resources.nodes).create({ metadata: { name: 'new' } })
  await expect.poll(() => cache.nodes.list()).toHaveLength(1)
})

it('does not list a resource that the user may not watch', async () => {
  const { request, missing } = await remoteCache({ mayWatch: false })
  await expect.poll(missing).toContainEqual(expect.objectContaining({ noun: 'pods', isForbidden: true }))
  expect(request).not.toHaveBeenCalled()
})

it('lists the unscheduled pods, and remembers which of the pods that no longer exist were evicted', async () => {
  const { api, cache, missing } = await remoteCache({ mayWatch: true })
  await expect.poll(missing).toEqual([])
  await api.client.resource(resources.serviceAccounts).create({ metadata: { namespace: 'default', name: 'app' } })
  const pods = api.client.resource(resources.pods)
  const spec = { serviceAccountName: 'app', containers: [{ name: 'app', image: 'app' }] }
  const created = await Promise.all(['evicted', 'deleted'].map((name) => pods.create({ metadata: { namespace: 'default', name }, spec })))
  await expect.poll(() => cache.unscheduledPods()).toHaveLength(2)
  const conditions = [{ type: 'DisruptionTarget', status: 'True', reason: 'DeletionByTaintManager' }]
  await pods.patch('default', 'evicted', { type: 'merge', body: { status: { conditions } } }, { subresource: 'status' })
  for (const name of ['evicted', 'deleted']) await pods.delete('default', name)
  await expect.poll(() => cache.pods.list()).toEqual([])
  expect(created.map((pod) => cache.wasEvicted(pod))).toEqual([true, false])
})

it("counts the changes of a Service's endpoints", async () => {
  const { api, cache, missing } = await remoteCache({ mayWatch: true })
  await expect.poll(missing).toEqual([])
  const before = cache.endpointChanges
  await api.client
    .resource(resources.endpointSlices)
    .create({ metadata: { namespace: 'default', name: 'web' }, addressType: 'IPv4', endpoints: [] })
  await expect.poll(() => cache.endpointChanges).toBeGreaterThan(before)
})
