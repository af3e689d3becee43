import { expect, it } from 'vitest'
import { isReady } from '../../api/conditions.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import { countPods, PodGroups } from './pod-groups.js'

function pod(uid, { owner = 'web', kind = 'ReplicaSet', metadata = {}, status = {} } = {}) {
  return { metadata: { uid, labels: { app: 'web' }, ownerReferences: [{ kind, uid: owner, controller: true }], ...metadata }, status }
}

const readyAt = (lastTransitionTime) => ({ status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] } })
const countsOf = (groups, owner = 'web') => groups.of(owner).map(({ count }) => count)

it('groups the pods of an owner that a reconcile treats alike', () => {
  const groups = new PodGroups('ReplicaSet')
  const variants = [
    {},
    readyAt('2026-01-01T00:00:00Z'),
    readyAt('2026-01-01T00:00:01Z'),
    { status: { phase: 'Failed' } },
    { metadata: { labels: { app: 'other' } } },
    { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } },
  ]
  for (const [i, variant] of [...variants, ...variants, { owner: 'db' }, { kind: 'Job' }].entries()) groups.onAdd(pod(`pod-${i}`, variant))
  expect(countsOf(groups)).toEqual([2, 2, 2, 2, 2, 2])
  expect([countPods(groups.of('web'), isReady), countPods(groups.of('web'), isPodActive)]).toEqual([4, 8])
})

it('follows updates and changes of the owner, but leaves an earlier result unchanged', () => {
  const groups = new PodGroups('ReplicaSet')
  for (const uid of ['a', 'b', 'c']) groups.onAdd(pod(uid))
  const before = groups.of('web')
  groups.onUpdate(pod('a', readyAt('2026-01-01T00:00:00Z')))
  groups.onUpdate(pod('b', { owner: 'db' }))
  expect([countsOf(groups), countsOf(groups, 'db'), countPods(before)]).toEqual([[1, 1], [1], 3])
})

it('forgets a pod whose deletion shows a state that it has not seen', () => {
  const groups = new PodGroups('ReplicaSet')
  groups.onAdd(pod('a'))
  groups.onDelete(pod('a', { status: { phase: 'Succeeded' } }))
  expect(groups.of('web')).toEqual([])
})
