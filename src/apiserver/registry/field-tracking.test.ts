import { expect, it, onTestFinished, vi } from 'vitest'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { Pacer } from './pacer.js'

// Each generator function has its own prototype. base/steps.ts explains the cost of a new one.
it.each(['merge', 'apply'] as const)('creates no generator function for a patch of type %s', async (type) => {
  const { client, stop } = await testApiServer()
  onTestFinished(stop)
  const configMaps = client.resource(resources.configMaps)
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: 'default', name: 'a' }, data: { other: '0' } }
  await configMaps.create(object)
  const run = vi.spyOn(Pacer.prototype, 'run')
  onTestFinished(() => run.mockRestore())
  for (const key of ['1', '2', '3'])
    await configMaps.patch('default', 'a', { type, body: { ...object, data: { key } } }, { fieldManager: 'test' })
  const prototypes = run.mock.calls.map(([steps]) => Object.getPrototypeOf(steps))
  expect(prototypes).toHaveLength(3)
  expect(new Set(prototypes).size).toBe(1)
})
