import { expect, test } from 'vitest'
import { inferredAnnotation } from '../../copy/seed/inferred.js'
import { Inventory } from '../inventory.js'
import { allowsMoreReplicas, hasPortablePods, isEditable, mayLoseData, unavailableInRollout } from './safety.js'

function workloadOf({ kind = 'Deployment', pod = {}, ready = 1, pods = [{}], ...spec }) {
  const template = { spec: { containers: [{}], ...pod } }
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

test('a workload without a controller in the copy is not portable', () => {
  expect(hasPortablePods({ kind: 'Deployment', object: undefined, pods: [], ready: 0 }, inventory)).toBe(false)
})

test.each([
  [{}, true],
  [{ paused: true }, false],
  [withClaims('own'), false],
  [{ kind: 'StatefulSet' }, false],
])('%j may get more replicas: %s', (fields, expected) => {
  expect(allowsMoreReplicas(workloadOf(fields), inventory)).toBe(expected)
})

test.each([
  [{ kind: 'StatefulSet' }, false, false],
  [{ kind: 'StatefulSet' }, true, true],
  [{ kind: 'StatefulSet', ...withVolumes({ emptyDir: {} }) }, false, true],
  [withVolumes({ emptyDir: {} }), false, false],
])('a rollout of %j, as a quorum: %s, may lose data: %s', (fields, isQuorum, expected) => {
  expect(mayLoseData(workloadOf(fields), isQuorum)).toBe(expected)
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
  [statefulSet({ type: 'Recreate' }), 6],
])('of six replicas, a rollout of %j stops %s', (fields, expected) => {
  expect(unavailableInRollout(workloadOf(fields), 6)).toBe(expected)
})
