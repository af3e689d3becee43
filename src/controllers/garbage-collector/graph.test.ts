import { describe, expect, it } from 'vitest'
import type { KubeObject } from '../../api/object.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import { Graph } from './graph.js'
import type { Identity } from './node.js'

const maps = { group: '', version: 'v1', resource: 'configmaps', kind: 'ConfigMap', namespaced: true, verbs: [] }
const roles = {
  group: 'rbac.authorization.k8s.io',
  version: 'v1',
  resource: 'clusterroles',
  kind: 'ClusterRole',
  namespaced: false,
  verbs: [],
}

const owner = (uid: string, more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  name: uid,
  uid,
  ...more,
})
const object = (uid: string, owners: OwnerReference[] = [], more: Partial<KubeObject['metadata']> = {}): KubeObject => ({
  metadata: { name: uid, namespace: 'ns', uid, ownerReferences: owners, ...more },
})
const identity = (uid: string, namespace = 'ns', more: Partial<Identity> = {}): Identity => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  name: uid,
  uid,
  namespace,
  ...more,
})

function graphWithLog() {
  const log: string[] = []
  const graph = new Graph({
    attemptToDelete: (node) => log.push(`delete ${node.identity.uid}${node.isObserved ? '' : '?'}`),
    attemptToOrphan: (node) => log.push(`orphan ${node.identity.uid}`),
    invalidNamespace: (node, { uid }) => log.push(`invalid ${node.identity.uid} of ${uid}`),
  })
  return { graph, taken: () => log.splice(0) }
}

describe('the graph of owners', () => {
  it('verifies an unobserved owner, and drops it with its last dependent', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('b', [owner('a')]))
    expect(taken()).toEqual(['delete a?'])
    graph.remove('b')
    expect(graph.size).toBe(0)
  })

  it('enqueues the dependents of a deleted object, and caches it as absent', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('a'))
    graph.observe(maps, object('b', [owner('a')]))
    expect(taken()).toEqual([])
    graph.remove('a')
    expect(taken()).toEqual(['delete b'])
    expect(graph.absentOwners.has(identity('a'))).toBe(true)
  })

  it('does nothing about changes that leave owners alone', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('a'))
    graph.observe(maps, object('b', [owner('a')]))
    graph.observe(maps, object('b', [owner('a')], { labels: { x: 'y' } }), object('b', [owner('a')]))
    expect(taken()).toEqual([])
  })

  it('starts a foreground deletion with the dependents, and requeues the owner when one stops blocking', () => {
    const { graph, taken } = graphWithLog()
    const going = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['foregroundDeletion'] }
    graph.observe(maps, object('a'))
    graph.observe(maps, object('b', [owner('a', { blockOwnerDeletion: true })]))
    graph.observe(maps, object('c', [owner('a', { blockOwnerDeletion: true })]))
    graph.observe(maps, object('a', [], going), object('a'))
    expect(taken()).toEqual(['delete b', 'delete c', 'delete a'])
    expect([...(graph.get('a')?.blockingDependents() ?? [])].map((node) => node.identity.uid)).toEqual(['b', 'c'])
    graph.remove('b')
    expect(taken()).toEqual(['delete a'])
    graph.observe(maps, object('c', [owner('a')]), object('c', [owner('a', { blockOwnerDeletion: true })]))
    expect(taken()).toEqual(['delete a'])
    expect([...(graph.get('a')?.blockingDependents() ?? [])]).toEqual([])
  })

  it('orphans the dependents of an object deleted with the orphan finalizer', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('a', [], { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['orphan'] }))
    expect(taken()).toEqual(['orphan a'])
  })

  it('rejects an owner in another namespace, whichever object is observed first', () => {
    const first = graphWithLog()
    first.graph.observe(maps, object('a', [], { namespace: 'other' }))
    first.graph.observe(maps, object('b', [owner('a')]))
    expect(first.taken()).toEqual(['invalid b of a', 'delete b'])
    const second = graphWithLog()
    second.graph.observe(maps, object('b', [owner('a')]))
    second.taken()
    second.graph.observe(maps, object('a', [], { namespace: 'other' }))
    expect(second.taken()).toEqual(['invalid b of a', 'delete b'])
  })

  it('accepts a cluster-scoped owner of a namespaced object', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(roles, object('r', [], { namespace: undefined }))
    graph.observe(maps, object('b', [owner('r', { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole' })]))
    expect(taken()).toEqual([])
  })

  it('tries each identity that dependents use for an unobserved owner', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('b', [owner('a', { name: 'one' })]))
    graph.observe(maps, object('c', [owner('a', { name: 'two' })]))
    taken()
    graph.absent(identity('a', 'ns', { name: 'one' }))
    expect(taken()).toEqual(['delete b', 'delete a?'])
    expect(graph.get('a')?.identity.name).toBe('two')
  })

  it('keeps an observed object despite a reference with the wrong name', () => {
    const { graph, taken } = graphWithLog()
    graph.observe(maps, object('a'))
    graph.observe(maps, object('b', [owner('a', { name: 'wrong' })]))
    taken()
    graph.absent(identity('a', 'ns', { name: 'wrong' }))
    expect(taken()).toEqual(['delete b'])
    expect(graph.get('a')?.isObserved).toBe(true)
  })
})
