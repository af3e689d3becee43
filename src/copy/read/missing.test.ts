import { expect, it } from 'vitest'
import { sortGaps } from '../sort-gaps.js'
import { stored } from '../testdata/exports.js'
import { missingReferences } from './missing.js'

it('a volume that a claim template replaces needs no claim', () => {
  const volumes = ['data', 'logs'].map((name) => ({ name, persistentVolumeClaim: { claimName: `${name}-claim` } }))
  const spec = { template: { spec: { volumes } }, volumeClaimTemplates: [{ metadata: { name: 'data' } }] }
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { namespace: 'shop', name: 'ledger' }, spec }
  const [{ message }] = missingReferences([set], () => false)
  expect(message.match(/\w+-claim/g)).toEqual(['logs-claim'])
})

const name = { namespace: 'shop', name: 'db' }
const node = stored('v1/Node', { name: 'a' })
const pod = (spec = {}, metadata = {}, phase = 'Running') =>
  stored('v1/Pod', { ...name, ...metadata }, { spec: { nodeName: 'a', ...spec }, status: { phase } })
const claim = (phase) =>
  stored('v1/PersistentVolumeClaim', name, { spec: { volumeName: 'disk', storageClassName: 'fast' }, status: { phase } })
const mounts = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] }
const owned = { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'db-1', uid: '1', controller: true }] }

it.each([
  ['the volume of a bound claim', [claim('Bound')], true, ['PersistentVolume objects in shop']],
  ['the volume of a pending claim', [claim('Pending')], false, []],
  ['the claim of a running pod', [node, pod(mounts)], true, ['PersistentVolumeClaim objects in shop']],
  ['the claim of a pending pod', [pod({ ...mounts, nodeName: undefined })], false, []],
  ['the claim of a finished pod', [node, pod(mounts, {}, 'Succeeded')], false, []],
  ['the claim of a manifest', [node, { ...pod(mounts), metadata: name }], false, []],
  ['a node', [pod()], false, ['Node objects']],
  ['a node that the cluster lacks too', [pod()], true, []],
  ['a controller', [node, pod({}, owned)], false, ['ReplicaSet objects in shop']],
  ['a ReplicaSet that is inferred', [node, pod({}, owned), stored('apps/v1/Deployment', name)], false, []],
  ['a PriorityClass', [node, pod({ priorityClassName: 'high' })], false, []],
])('the omissions of files without %s', (_, objects, isComplete, subjects) => {
  const gaps = missingReferences(objects, () => isComplete)
  expect(gaps).not.toEqual([])
  expect(sortGaps(gaps, ['loss']).omissions.map(({ subject }) => subject)).toEqual(subjects)
  expect(sortGaps(gaps, ['cluster']).omissions).toEqual([])
})
