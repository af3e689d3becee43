import { expect, it, onTestFinished, vi } from 'vitest'
import type { PersistentVolumeClaim } from '../../../api/types/core-v1.js'
import { selectedNodeAnnotation } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import { createNode, createPod, node, pod, testScheduler } from '../../testdata/scheduler.js'

it('schedules a pod again when the provisioner rejects the selected node', async () => {
  const { client, events, stop } = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    await createNode(client, node('a'))
    await client
      .resource(resources.storageClasses)
      .create({ metadata: { name: 'late' }, provisioner: 'disk.test', volumeBindingMode: 'WaitForFirstConsumer' })
    await client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims).create({
      metadata: { name: 'data', namespace: 'default' },
      spec: { storageClassName: 'late', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    })
  })
  onTestFinished(stop)
  const claims = client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  const selection = () =>
    vi.waitFor(async () => expect((await claims.get('default', 'data')).metadata.annotations?.[selectedNodeAnnotation]).toBe('a'), {
      timeout: 30_000,
    })
  await createPod(client, pod('web', { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] }))
  await selection()
  await claims.patch('default', 'data', { type: 'merge', body: { metadata: { annotations: { [selectedNodeAnnotation]: null } } } })
  await selection()
  expect(events).toEqual([expect.stringContaining('provisioning failed for PVC "data"')])
})
