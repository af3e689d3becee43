import { expect, test } from 'vitest'
import { inferredAnnotation } from '../../copy/seed/inferred.js'
import { Inventory } from '../inventory.js'
import { allowsMoreReplicas, hasPortablePods, isDataStore, isEditable, unavailableInRollout } from './safety.js'

function workloadOf({ kind = 'Deployment', pod = {}, image = 'shop/web:1', ready = 1, pods = [{}], ...spec }) {
  const template = { spec: { containers: [{ image: 'proxy' }, { image }], ...pod } }
  return { kind, ready, pods, object: { metadata: { namespace: 'shop' }, spec: { replicas: 1, template, ...spec } } }
}
const rolling = (maxSurge, maxUnavailable) => ({ strategy: { rollingUpdate: { maxSurge, maxUnavailable } } })

test.each([
  [{}, true],
  [{ labels: { 'app.kubernetes.io/managed-by': 'Helm', 'addonmanager.kubernetes.io/mode': 'EnsureExists' } }, true],
  [{ labels: { 'app.kubernetes.io/managed-by': 'Prometheus-Operator' } }, false],
  [{ labels: { 'addonmanager.kubernetes.io/mode': 'Reconcile' } }, false],
  [{ ownerReferences: [{ kind: 'Kafka' }] }, false],
  [{ deletionTimestamp: '2026-01-01T00:00:00Z' }, false],
  [{ annotations: { [inferredAnnotation]: 'true' } }, false],
])('an object with %j may be patched: %s', (metadata, expected) => {
  expect(isEditable({ metadata })).toBe(expected)
})

const claim = (name, spec) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { namespace: 'shop', name }, spec })
const inventory = new Inventory([
  claim('shared', { accessModes: ['ReadWriteOnce', 'ReadWriteMany'] }),
  claim('own', { accessModes: ['ReadWriteOnce'] }),
  claim('unknown', {}),
])
const withVolumes = (...volumes) => ({ pod: { volumes } })
const withClaims = (...names) => withVolumes(...names.map((claimName) => ({ persistentVolumeClaim: { claimName } })))
const withHostPath = (fields) => ({ pod: { volumes: [{ name: 'host', hostPath: {} }], ...fields } })
const mounting = (readOnly) => [{}, { volumeMounts: [{ name: 'other' }, { name: 'host', readOnly }] }]
const portable = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'ephemeral', 'image', 'csi', 'nfs']

test.each([
  [{}, true],
  [{ template: undefined }, false],
  [{ pod: { nodeName: 'a1' } }, false],
  [{ pods: [{}, {}] }, false],
  [{ replicas: 2 }, false],
  [{ volumeClaimTemplates: [{}] }, false],
  [withClaims('shared'), true],
  [withClaims('shared', 'own'), false],
  [withClaims('unknown'), false],
  [withClaims('missing'), false],
  [withVolumes(...portable.map((type) => ({ [type]: {} }))), true],
  [withVolumes({ emptyDir: {} }, { iscsi: {} }), false],
  [withHostPath({ containers: mounting(true) }), true],
  [withHostPath({ containers: mounting(false) }), false],
  [withHostPath({ initContainers: mounting(false) }), false],
])('the pods of %j may move or multiply: %s', (fields, expected) => {
  expect(hasPortablePods(workloadOf(fields), inventory)).toBe(expected)
})

test('a workload without a controller in the copy is neither portable nor a data store', () => {
  const workload = { kind: 'Deployment', object: undefined, pods: [], ready: 0 }
  expect([hasPortablePods(workload, inventory), isDataStore(workload)]).toEqual([false, false])
})

test.each([
  ['postgres', true],
  ['mongo:8.0', true],
  ['docker.io/bitnami/postgresql:17.2', true],
  ['bitnami/mongodb@sha256:abc', true],
  ['redis-server:7', true],
  ['redis-exporter:1', false],
  ['shop/my-redis:1', false],
  ['redis:5000/web', false],
])('the image %s is a data store: %s', (image, expected) => {
  expect(isDataStore(workloadOf({ image }))).toBe(expected)
})

test.each([
  [rolling('25%'), true],
  [{ ...rolling(0), replicas: 2 }, true],
  [rolling(0), false],
  [{ strategy: { type: 'Recreate' } }, false],
  [{}, false],
  [{ ...rolling(1), paused: true }, false],
  [{ ...rolling(1), image: 'mysql' }, false],
  [{ kind: 'StatefulSet', replicas: 2 }, false],
])('%j may get more replicas: %s', (fields, expected) => {
  expect(allowsMoreReplicas(workloadOf(fields))).toBe(expected)
})

const statefulSet = (updateStrategy) => ({ kind: 'StatefulSet', updateStrategy })

test.each([
  [rolling('25%', '25%'), 1],
  [rolling('10%', '10%'), 0],
  [rolling(0, '10%'), 1],
  [rolling(0, 3), 3],
  [{}, 1],
  [{ strategy: { type: 'Recreate' } }, 6],
  [{ ...rolling(1, 1), paused: true }, undefined],
  [statefulSet(undefined), 1],
  [statefulSet({ rollingUpdate: { partition: 0, maxUnavailable: '25%' } }), 2],
  [statefulSet({ rollingUpdate: { partition: 1 } }), undefined],
  [statefulSet({ type: 'OnDelete' }), undefined],
])('of six replicas, a rollout of %j stops %s', (fields, expected) => {
  expect(unavailableInRollout(workloadOf(fields), 6)).toBe(expected)
})
