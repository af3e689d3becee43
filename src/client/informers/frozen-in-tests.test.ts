/** Checks that test/support/freeze-cached-objects.ts is in effect. */
import { expect, it } from 'vitest'
import { ObjectStore } from './store.js'

it('throws in tests when code changes any part of a cached object', () => {
  const container = { image: 'web:1' }
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [container] } }
  const store = new ObjectStore<typeof pod>()
  store.set(pod)
  expect(() => (pod.kind = 'Node')).toThrow(/read only/)
  expect(() => (container.image = 'web:2')).toThrow(/read only/)
  expect(() => pod.spec.containers.push(container)).toThrow(/not extensible/)
  expect(store.set({ ...pod })).toBe(pod)
})
