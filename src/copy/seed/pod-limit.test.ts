import { expect, test } from 'vitest'
import { seedOf } from './seed.js'
import { checkPodLimit } from './pod-limit.js'

const object = (kind, name, spec, metadata = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { namespace: 'shop', name, ...metadata },
  spec,
})
const check =
  (...objects) =>
  () =>
    checkPodLimit('app.yaml', objects)

test.for([
  object('Deployment', 'web', { replicas: 150_001 }),
  object('StatefulSet', 'web', { replicas: 150_001 }),
  object('ReplicaSet', 'web', { replicas: 150_001 }),
  object('ReplicationController', 'web', { replicas: 150_001 }),
  object('HorizontalPodAutoscaler', 'web', { minReplicas: 150_001 }),
  object('Job', 'web', { parallelism: 150_001 }),
])('a $kind that requests too many pods is named', (large) => {
  expect(check(object('Deployment', 'small', { replicas: 2 }), large, object('Deployment', 'tiny', { replicas: 1 }))).toThrow(
    expect.objectContaining({ code: 'BadSource', remedy: expect.stringContaining(`${large.kind} shop/web, for 150001 pods`) }),
  )
})

test('the requests of all workloads add up', () => {
  const ownerReferences = [{ kind: 'Prometheus' }]
  const web = object('Deployment', 'web', { replicas: 75_000 })
  expect(check(web, object('StatefulSet', 'db', { replicas: 75_000 }))).not.toThrow()
  expect(check(web, object('StatefulSet', 'db', { replicas: 75_001 }, { ownerReferences }))).toThrow('more than 150000 pods')
})

test('a request counts once, and only as far as it creates pods', () => {
  const objects = [
    object('Deployment', 'web', { replicas: 100_000 }),
    object('ReplicaSet', 'web-1', { replicas: 100_000 }, { ownerReferences: [{ kind: 'Other' }, { kind: 'Deployment' }] }),
    object('HorizontalPodAutoscaler', 'web', { minReplicas: 100_000, maxReplicas: 2_000_000_000 }),
    object('Job', 'wide', { parallelism: 2_000_000_000, completions: 3 }),
    object('Job', 'long', { parallelism: 3, completions: 2_000_000_000 }),
    object('KafkaTopic', 'orders', { replicas: 2_000_000_000 }),
    object('ConfigMap', 'settings', undefined),
  ]
  expect(check(...objects)).not.toThrow()
  expect(check()).not.toThrow()
})

test('no copy starts with two billion replicas', () => {
  const manifests = [object('Deployment', 'web', { replicas: 2_000_000_000, template: {} })]
  expect(() => seedOf({ source: 'app.yaml', takenAtMs: 0, objects: [], manifests, gaps: [] })).toThrow('the workloads in app.yaml')
})
