import { expect, test } from 'vitest'
import { resources } from '../../../client/resources.js'
import { takeSnapshot } from '../../snapshot/snapshot.js'
import { podClaims } from './pod-claims.js'

test.each([
  ['disk.example.com', 'Provisioner disk.example.com has not created the volume'],
  ['kubernetes.io/no-provisioner', 'an Available PersistentVolume'],
])('the advice for an unbound PVC of %s names the source of its volume', async (provisioner, expected) => {
  const metadata = { namespace: 'shop', name: 'data' }
  const objects = new Map([
    [resources.persistentVolumeClaims, [{ metadata, spec: { storageClassName: 'fast' } }]],
    [resources.storageClasses, [{ metadata: { name: 'fast' }, provisioner }]],
  ])
  const cluster = await takeSnapshot({ list: async (resource) => objects.get(resource) ?? [] })
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }]
  expect((await podClaims(cluster, { metadata, spec: { containers: [], volumes } })).unbound?.remedy).toContain(expected)
})
