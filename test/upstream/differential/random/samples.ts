/** Provides valid objects of the kinds and features that the recorded cases in test/system/golden lack. */
import type { JsonObject } from '../../../../src/api/object.js'
import { createCa } from '../../../../src/pki/certificates.js'
import { createStubRequest } from '../../../../src/pki/pod-certificates.js'
import { validAtAnyTime } from '../../../../src/pki/validity.js'
import { group, versions, widget } from '../crd-versions/widget.js'
import { runMark } from './step.js'

const driver = 'gpu.example.com'
const selectors = [{ cel: { expression: `device.driver == "${driver}"` } }]
const opaque = { driver, parameters: { mode: 'shared' } }
const claim = {
  devices: {
    requests: [
      { name: 'a', exactly: { deviceClassName: 'gpu', selectors, tolerations: [{ key: 'a', operator: 'Exists' }] } },
      { name: 'b', firstAvailable: [{ name: 'a', deviceClassName: 'gpu', count: 2 }] },
    ],
    constraints: [{ requests: ['a'], matchAttribute: `${driver}/model` }],
    config: [{ requests: ['b/a'], opaque }],
  },
}
const claimStatus = {
  allocation: { devices: { results: [{ request: 'a', driver, pool: 'a', device: 'a' }] } },
  reservedFor: [{ resource: 'pods', name: 'a', uid: 'a' }],
  devices: [{ driver, pool: 'a', device: 'a', networkData: { ips: ['192.0.2.1/24'] } }],
}
const slice = { driver, nodeName: 'a', pool: { name: 'a', generation: 1, resourceSliceCount: 1 } }
const device = { name: 'a', attributes: { model: { string: 'a' } }, capacity: { memory: { value: '1Gi' } } }
const listDevice = { name: 'b', attributes: { cores: { ints: [1, 2] }, modes: { strings: ['a'] } } }
const podSpec = {
  os: { name: 'linux' },
  containers: [
    {
      name: 'a',
      image: 'a',
      lifecycle: { stopSignal: 'SIGUSR1' },
      livenessProbe: { httpGet: { port: 80, protocol: 'HTTP2' } },
      readinessProbe: { grpc: { port: 80, mode: 'TLS' } },
    },
  ],
  volumes: [
    { name: 'a', emptyDir: { mode: 0o750 } },
    { name: 'b', secret: { secretName: 'a', defaultUser: 1000, items: [{ key: 'a', path: 'a', user: 1001 }] } },
  ],
}
const access = { resourceAttributes: { verb: 'get', resource: 'pods', namespace: 'random-localsubjectaccessreviews' } }
const flowRule = {
  subjects: [{ kind: 'User', user: { name: 'a' } }],
  resourceRules: [{ verbs: ['get'], apiGroups: [''], resources: ['pods'], namespaces: ['a'] }],
}
const inlineVolumeSpec = { accessModes: ['ReadWriteOnce'], csi: { driver: 'csi.example.com', volumeHandle: 'a' } }
const limited = { limitResponse: { type: 'Queue', queuing: {} } }
const pod = { podName: 'a', podUID: 'a', serviceAccountName: 'a', serviceAccountUID: 'a', nodeName: 'a', nodeUID: 'a' }

export async function extraSamples(): Promise<JsonObject[]> {
  const { cert } = await createCa('sample', validAtAnyTime)
  const { request } = await createStubRequest('ED25519')
  const rows: [apiVersion: string, kind: string, content: object][] = [
    ['v1', 'Binding', { target: { kind: 'Node', name: 'a' } }],
    ['v1', 'Node', { spec: { podPreemptionPolicy: { disableResizePreemption: ['example.com/a'] } } }],
    ['v1', 'Pod', { spec: podSpec }],
    ['policy/v1', 'Eviction', {}],
    ['autoscaling/v1', 'Scale', { spec: { replicas: 2 } }],
    ['authentication.k8s.io/v1', 'TokenRequest', { spec: { audiences: ['a'], expirationSeconds: 3600 } }],
    ['authentication.k8s.io/v1', 'TokenReview', { spec: { token: 'a' } }],
    ['authentication.k8s.io/v1', 'SelfSubjectReview', {}],
    ['authorization.k8s.io/v1', 'LocalSubjectAccessReview', { spec: { user: 'a', ...access } }],
    ['authorization.k8s.io/v1', 'SelfSubjectAccessReview', { spec: access }],
    ['authorization.k8s.io/v1', 'SubjectAccessReview', { spec: { groups: ['a'], nonResourceAttributes: { verb: 'get', path: '/a' } } }],
    ['authorization.k8s.io/v1', 'SelfSubjectRulesReview', { spec: { namespace: 'a' } }],
    ['apiregistration.k8s.io/v1', 'APIService', { spec: { version: 'v1', groupPriorityMinimum: 100, versionPriority: 10 } }],
    ['certificates.k8s.io/v1', 'ClusterTrustBundle', { spec: { trustBundle: cert } }],
    ['certificates.k8s.io/v1', 'PodCertificateRequest', { spec: { signerName: 'example.com/a', stubPKCS10Request: request, ...pod } }],
    ['flowcontrol.apiserver.k8s.io/v1', 'FlowSchema', { spec: { priorityLevelConfiguration: { name: 'a' }, rules: [flowRule] } }],
    ['flowcontrol.apiserver.k8s.io/v1', 'PriorityLevelConfiguration', { spec: { type: 'Limited', limited } }],
    ['networking.k8s.io/v1', 'IPAddress', { spec: { parentRef: { group: 'example.com', resource: 'gateways', name: 'a' } } }],
    ['networking.k8s.io/v1', 'ServiceCIDR', { spec: { cidrs: ['198.51.100.0/24'] } }],
    ['resource.k8s.io/v1', 'DeviceClass', { spec: { selectors, config: [{ opaque }] } }],
    ['resource.k8s.io/v1', 'DeviceTaintRule', { spec: { deviceSelector: { driver }, taint: { key: 'a', effect: 'NoSchedule' } } }],
    ['resource.k8s.io/v1', 'ResourceClaim', { spec: claim, status: claimStatus }],
    ['resource.k8s.io/v1', 'ResourceClaimTemplate', { spec: { spec: claim } }],
    ['resource.k8s.io/v1', 'ResourceSlice', { spec: { ...slice, devices: [device] } }],
    ['resource.k8s.io/v1', 'ResourceSlice', { spec: { ...slice, devices: [listDevice], skipNodeOperations: ['*'] } }],
    ['resource.k8s.io/v1', 'ResourceSlice', { spec: { ...slice, sharedCounters: [{ name: 'a', counters: { a: { value: '1' } } }] } }],
    [
      'storage.k8s.io/v1',
      'VolumeAttachment',
      { spec: { attacher: 'csi.example.com', nodeName: 'a', source: { persistentVolumeName: 'a' } } },
    ],
    ['storage.k8s.io/v1', 'VolumeAttachment', { spec: { attacher: 'csi.example.com', nodeName: 'a', source: { inlineVolumeSpec } } }],
    ['storage.k8s.io/v1', 'VolumeAttributesClass', { driverName: 'csi.example.com', parameters: { iops: '100' } }],
    ['storagemigration.k8s.io/v1', 'StorageVersionMigration', { spec: { resource: { group: 'example.com', resource: 'things' } } }],
  ]
  const gadget = { name: 'a', owner: 'a', tags: ['a'], parts: [{ name: 'a' }], source: { url: 'a' }, labels: { a: 'b' } }
  const values = { replicas: 1, color: 'red', ports: [{ name: 'a', port: 80 }], env: { a: 'b' } }
  return [
    ...rows.map(([apiVersion, kind, content]) => ({ apiVersion, kind, ...content })),
    ...['v1', 'v1beta1'].map((version) => ({ apiVersion: `${group}/${version}`, kind: 'Gadget', spec: gadget })),
    ...versions.map((version) => widget(version, { name: runMark }, values)),
  ] as JsonObject[]
}
