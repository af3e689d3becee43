import { afterEach, expect, it } from 'vitest'
import type { PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { VolumeAttributesClass } from '../../api/types/storage-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { volumeAttributesClassProtectionController } from './vac-protection.js'

let running: TestControllers
afterEach(() => running.stop())

it('removes the finalizer of a VolumeAttributesClass once no PVC uses it', async () => {
  running = await runTestControllers({ controllers: [volumeAttributesClassProtectionController()], clock: new VirtualClock() })
  const { client, settled, list } = running
  const classes = client.resource<VolumeAttributesClass>(resources.volumeAttributesClasses)
  const claims = client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  for (const name of ['used', 'unused']) await classes.create({ metadata: { name }, driverName: 'disk.test', parameters: { iops: '1' } })
  await claims.create({
    metadata: { name: 'c', namespace: 'default' },
    spec: { accessModes: ['ReadWriteOnce'], volumeAttributesClassName: 'used', resources: { requests: { storage: '1Gi' } } },
  })
  await settled()
  for (const name of ['used', 'unused']) await classes.delete('', name)
  await settled()
  const names = async () => (await list<VolumeAttributesClass>(resources.volumeAttributesClasses)).map(({ metadata }) => metadata.name)
  expect(await names()).toEqual(['used'])
  await claims.patch('default', 'c', { type: 'merge', body: { metadata: { finalizers: null } } })
  await claims.delete('default', 'c')
  await settled()
  expect(await names()).toEqual([])
})
