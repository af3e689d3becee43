import { expect, it } from 'vitest'
import type { ObjectMeta } from '../types/meta-v1.js'
import { FieldErrors } from './field-errors.js'
import { metadataFaults, type NamedKind } from './metadata.js'

function faultsOf(kind: string, metadata: ObjectMeta, old?: ObjectMeta): string[] {
  const [group = '', resource = ''] = kind.split('/')
  const of: NamedKind = { group, resource }
  const faults = new FieldErrors()
  metadataFaults(faults, of, { metadata }, old && { old: { metadata: old } })
  return faults.list.map(({ reason, path }) => `${reason} ${path}`)
}

/** Of updates a fault is told as often as it is looked for. */
const differentFaultsOf = (...of: Parameters<typeof faultsOf>) => [...new Set(faultsOf(...of))]

const own = { name: 'a', finalizers: ['mine'] }
const odd = { name: 'a', finalizers: ['example.com/b c'] }

it('wants finalizers with a domain where upstream does, of new objects and of old ones', () => {
  for (const old of [undefined, { name: 'a' }]) {
    expect(differentFaultsOf('/configmaps', own, old)).toEqual(['FieldValueInvalid metadata.finalizers[0]'])
    expect(faultsOf('node.k8s.io/runtimeclasses', own, old)).toEqual([])
  }
})

it('looks at what a finalizer is made of, and at those that contradict each other, in new objects and in old ones', () => {
  const both = { name: 'a', finalizers: ['orphan', 'foregroundDeletion'] }
  for (const kind of ['apps/deployments', '/configmaps', 'example.com/widgets'])
    for (const metadata of [odd, both])
      for (const old of [undefined, { name: 'a' }])
        expect(differentFaultsOf(kind, metadata, old)).toEqual(['FieldValueInvalid metadata.finalizers'])
})

it('knows no negative generation', () => {
  expect(faultsOf('/configmaps', { name: 'a', generation: -1 })).toEqual(['FieldValueInvalid metadata.generation'])
})

it('tells faults of an update as often as the rules of the kind look at the metadata again', () => {
  const updated = { name: 'a', labels: { 'x y': '' }, deletionTimestamp: '2001-01-01T00:00:00Z' }
  const [labels, deletion] = ['FieldValueInvalid metadata.labels', 'FieldValueInvalid metadata.deletionTimestamp']
  const shared = [labels, deletion, labels]
  expect(faultsOf('policy/poddisruptionbudgets', updated, { name: 'a' })).toEqual(shared)
  expect(faultsOf('apps/deployments', updated, { name: 'a' })).toEqual([...shared, deletion, labels])
  expect(faultsOf('/configmaps', updated, { name: 'a' })).toEqual([...shared, deletion, labels, labels])
  expect(faultsOf('/namespaces', updated, { name: 'a' })).toEqual([...shared, labels, deletion, labels])
})
