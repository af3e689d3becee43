import { expect, onTestFinished, test } from 'vitest'
import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { Metrics } from '../../base/metrics.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { attachDetachController } from '../attach-detach/attach-detach.js'
import { attachmentName } from '../attach-detach/names.js'
import { persistentVolumeBinder } from '../persistent-volume-binder/persistent-volume-binder.js'
import { runTestControllers } from '../testdata/run.js'
import { VolumeMetrics } from './volume-metrics.js'
import { ignoreNotFound } from '../../api/status.js'

test('counts and times a CSI volume from provisioning to deletion', async () => {
  const clock = new VirtualClock()
  const metrics = new Metrics()
  const volumeMetrics = new VolumeMetrics(metrics)
  const controllers = [persistentVolumeBinder({ metrics: volumeMetrics }), attachDetachController(volumeMetrics)]
  const run = await runTestControllers({ clock, controllers })
  onTestFinished(() => run.stop())
  const { client } = run
  const shows = (sample: string): Promise<void> => run.eventually(() => expect(metrics.text()).toContain(`\n${sample}\n`))
  const remove = async (of: GroupVersionResource, namespace: string, name: string) => {
    await client.resource<KubeObject>(of).patch(namespace, name, { type: 'merge', body: { metadata: { finalizers: null } } })
    await client.resource<KubeObject>(of).delete(namespace, name)
  }
  const metadata = { name: 'data', namespace: 'default' }
  const storage = { storage: '1Gi' }
  await client.resource(resources.storageClasses).create({ metadata: { name: 'fast' }, provisioner: 'disk.test' })
  const claim = await client
    .resource(resources.persistentVolumeClaims)
    .create({ metadata, spec: { storageClassName: 'fast', accessModes: ['ReadWriteOnce'], resources: { requests: storage } } })
  await shows('pv_collector_unbound_pvc_count{namespace="default",storage_class="fast",volume_attributes_class=""} 1')
  await run.settled()
  await clock.advance(2_000)
  await client.resource(resources.persistentVolumes).create({
    metadata: { name: 'pv', annotations: { 'pv.kubernetes.io/provisioned-by': 'disk.test' } },
    spec: {
      storageClassName: 'fast',
      accessModes: ['ReadWriteOnce'],
      capacity: storage,
      persistentVolumeReclaimPolicy: 'Delete',
      csi: { driver: 'disk.test', volumeHandle: 'h' },
      claimRef: { ...metadata, uid: claim.metadata.uid ?? '' },
    },
  })
  await shows('volume_operation_total_seconds_sum{plugin_name="disk.test",operation_name="provision"} 2')
  await shows('pv_collector_bound_pv_count{storage_class="fast"} 1')
  await shows('pv_collector_total_pv_count{plugin_name="kubernetes.io/csi:disk.test",volume_mode="Filesystem"} 1')
  expect(metrics.text()).not.toContain('pv_collector_unbound_pvc_count{')

  const annotations = { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' }
  await client.resource(resources.nodes).create({ metadata: { name: 'n', annotations } })
  await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  await client.resource(resources.pods).create({
    metadata,
    spec: {
      nodeName: 'n',
      containers: [{ name: 'c', image: 'i' }],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
    },
  })
  const total = (state: string): string =>
    `attachdetach_controller_total_volumes{plugin_name="kubernetes.io/csi:disk.test",state="${state}_state_of_world"} 1`
  const seconds = (operation: string): string =>
    `storage_operation_duration_seconds_sum{volume_plugin="kubernetes.io/csi:disk.test",operation_name="${operation}",status="success",migrated="false"}`
  const attachments = client.resource(resources.volumeAttachments)
  const name = attachmentName('h', 'disk.test', 'n')
  await run.eventually(() => attachments.get('', name))
  await run.settled()
  await shows(total('desired'))
  expect(metrics.text()).not.toContain(total('actual'))
  await clock.advance(3_000)
  await attachments.patch('', name, { type: 'merge', body: { metadata: { finalizers: ['disk.test/attacher'] } } })
  await attachments.patch('', name, { type: 'merge', body: { status: { attached: true } } }, { subresource: 'status' })
  await shows(total('actual'))
  await shows(`${seconds('volume_attach')} 3`)
  await client.resource(resources.pods).delete('default', 'data', { gracePeriodSeconds: 0 })
  await run.eventually(async () => expect((await attachments.get('', name)).metadata.deletionTimestamp).toBeDefined())
  await run.settled()
  await clock.advance(4_000)
  await attachments.patch('', name, { type: 'merge', body: { metadata: { finalizers: null } } })
  await shows(`${seconds('volume_detach')} 4`)
  await attachments.create({
    metadata: { name: 'without-finalizer' },
    spec: { attacher: 'disk.test', nodeName: 'n', source: { persistentVolumeName: 'other' } },
  })
  await ignoreNotFound(attachments.delete('', 'without-finalizer'))
  await shows(`${seconds('volume_detach').replace('_sum', '_count')} 2`)

  await remove(resources.persistentVolumeClaims, 'default', 'data')
  await shows('pv_collector_unbound_pv_count{storage_class="fast"} 1')
  await remove(resources.persistentVolumes, '', 'pv')
  await shows('volume_operation_total_seconds_count{plugin_name="disk.test",operation_name="delete"} 1')
})
