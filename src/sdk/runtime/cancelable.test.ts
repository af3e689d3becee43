import { expect, it } from 'vitest'
import { ConnectionError, resources } from '../index.js'
import { testCluster } from '../testdata/objects.js'

it('ends a request at its signal or its time limit, and does not send one that is already canceled', async () => {
  const { client, inject } = await testCluster({ nodes: 0, faults: true })
  const maps = client.resource(resources.configMaps)
  const request = { method: 'GET', path: '/api/v1/secrets' } as const
  const { signal } = new AbortController()
  expect(await client.raw({ ...request, timeoutMs: 60_000, signal })).toMatchObject({ status: 200 })
  await expect(maps.create({ metadata: { namespace: 'default', name: 'a' } }, { signal: AbortSignal.abort() })).rejects.toThrow('aborted')
  await expect(maps.get('default', 'a')).rejects.toMatchObject({ code: 404 })

  const hold = await inject({ effect: 'Hold', resource: 'secrets', verbs: ['list'] })
  await expect(client.raw({ ...request, timeoutMs: 20 })).rejects.toThrow(ConnectionError)
  await expect(client.raw({ ...request, timeoutMs: 60_000, signal: AbortSignal.timeout(20) })).rejects.toThrow('aborted')
  await hold.release()
})
