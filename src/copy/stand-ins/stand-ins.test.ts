import { expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { controlPlaneUrl, standInAnnotation } from '../../api/stand-ins.js'
import { storageProvisionerAnnotation } from '../../api/well-known.js'
import { attachmentName } from '../../controllers/attach-detach/names.js'
import { withStandIns } from './stand-ins.js'

const stored = (apiVersion: string, kind: string, metadata: object, rest: object = {}): UnknownObject => ({
  apiVersion,
  kind,
  metadata: { uid: kind, ...metadata },
  ...rest,
})
const ofKind = (objects: UnknownObject[], wanted: string) => objects.filter(({ kind }) => kind === wanted)
const driver = 'ebs.csi.aws.com'
const storageV1 = 'storage.k8s.io/v1'
const finalizers = ['external-attacher/ebs-csi-aws-com']
const node = stored('v1', 'Node', { name: 'n' })
const claim = stored('v1', 'PersistentVolumeClaim', { namespace: 'shop', name: 'data' }, { spec: { volumeName: 'pv' } })
const pod = stored(
  'v1',
  'Pod',
  { namespace: 'shop', name: 'db' },
  { spec: { nodeName: 'n', volumes: [{ persistentVolumeClaim: { claimName: 'data' } }] }, status: { phase: 'Running' } },
)
const volume = stored('v1', 'PersistentVolume', { name: 'pv', finalizers }, { spec: { awsElasticBlockStore: { volumeID: 'vol-1' } } })
const attachment = stored(
  storageV1,
  'VolumeAttachment',
  { name: 'csi-1', finalizers },
  { spec: { attacher: driver, nodeName: 'n', source: { persistentVolumeName: 'pv' } }, status: { attached: true } },
)

it('keeps the identity of objects that need no stand-in', () => {
  const manual = stored(storageV1, 'StorageClass', { name: 'local' }, { provisioner: 'kubernetes.io/no-provisioner' })
  const objects = [node, claim, pod, manual, stored('example.com/v1', 'StorageClass', { name: 'custom' })]
  expect(withStandIns(objects).map((object) => objects.indexOf(object))).toEqual([0, 1, 2, 3, 4])
})

it("removes a webhook's URL", () => {
  const webhooks = [{ name: 'a', clientConfig: { url: 'https://example.com/s3cret' } }]
  const configuration = stored('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', { name: 'a' }, { webhooks })
  expect(JSON.stringify(withStandIns([configuration]))).not.toMatch(/s3cret|example/)
})

it.each([
  ['https://localhost:5443/a', true],
  ['https://127.0.0.1', true],
  ['https://[::1]/a', true],
  [controlPlaneUrl, true],
  ['https://localhost.example.com', false],
  ['https://192.0.2.1', false],
])('the webhook at %s runs with the control plane: %s', (url, expected) => {
  const webhooks = [{ name: 'a', clientConfig: { url } }]
  const configuration = stored('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', { name: 'a' }, { webhooks })
  expect(JSON.stringify(withStandIns([configuration])).includes(controlPlaneUrl)).toBe(expected)
})

it("attaches an in-tree disk through its CSI driver, without that driver's finalizers", () => {
  const objects = withStandIns([node, claim, pod, volume, attachment])
  const name = `kubernetes.io/csi/${driver}^pv`
  expect(ofKind(objects, 'Node')).toMatchObject([{ status: { volumesInUse: [name], volumesAttached: [{ name }] } }])
  expect(ofKind(objects, 'VolumeAttachment')).toMatchObject([{ metadata: { name: attachmentName('pv', driver, 'n') } }])
  expect(ofKind(objects, 'CSIDriver')).toMatchObject([{ spec: { attachRequired: true } }])
  expect(JSON.stringify(objects)).not.toContain('external-attacher')
  expect(new Set(withStandIns(objects))).toEqual(new Set(objects))
})

it('attaches nothing without evidence that the driver does', () => {
  const objects = withStandIns([node, claim, pod, volume])
  expect(ofKind(objects, 'CSIDriver')).toMatchObject([{ spec: { attachRequired: false } }])
  expect(ofKind(objects, 'VolumeAttachment')).toEqual([])
})

it("adds no CSIDriver for a manifest, which could contradict the cluster's", () => {
  expect(ofKind(withStandIns([{ ...volume, metadata: { name: 'pv' } }]), 'CSIDriver')).toEqual([])
})

it("withholds a volume from a PVC that the source's provisioner did not serve", () => {
  const stuck = stored('v1', 'PersistentVolumeClaim', { name: 'stuck', annotations: { [storageProvisionerAnnotation]: driver } })
  expect(withStandIns([stuck])).toMatchObject([{ metadata: { annotations: { [standInAnnotation]: 'false' } } }])
})
