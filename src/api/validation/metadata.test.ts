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

/** An update can report the same error several times. */
const differentFaultsOf = (...of: Parameters<typeof faultsOf>) => [...new Set(faultsOf(...of))]

const own = { name: 'a', finalizers: ['mine'] }
const odd = { name: 'a', finalizers: ['example.com/b c'] }

it('requires domain-qualified finalizers where upstream does, on create and update', () => {
  for (const old of [undefined, { name: 'a' }]) {
    expect(differentFaultsOf('/configmaps', own, old)).toEqual(['FieldValueInvalid metadata.finalizers[0]'])
    expect(faultsOf('node.k8s.io/runtimeclasses', own, old)).toEqual([])
  }
})

it('rejects malformed and conflicting finalizers on create and update', () => {
  const both = { name: 'a', finalizers: ['orphan', 'foregroundDeletion'] }
  for (const kind of ['apps/deployments', '/configmaps', 'example.com/widgets'])
    for (const metadata of [odd, both])
      for (const old of [undefined, { name: 'a' }])
        expect(differentFaultsOf(kind, metadata, old)).toEqual(['FieldValueInvalid metadata.finalizers'])
})

it('rejects a negative generation', () => {
  expect(faultsOf('/configmaps', { name: 'a', generation: -1 })).toEqual(['FieldValueInvalid metadata.generation'])
})

it("repeats an update's errors as often as the kind revalidates its metadata", () => {
  const updated = { name: 'a', labels: { 'x y': '' }, deletionTimestamp: '2001-01-01T00:00:00Z' }
  const [labels, deletion] = ['FieldValueInvalid metadata.labels', 'FieldValueInvalid metadata.deletionTimestamp']
  const shared = [labels, deletion, labels]
  expect(faultsOf('policy/poddisruptionbudgets', updated, { name: 'a' })).toEqual(shared)
  expect(faultsOf('apps/deployments', updated, { name: 'a' })).toEqual([...shared, deletion, labels])
  expect(faultsOf('/configmaps', updated, { name: 'a' })).toEqual([...shared, deletion, labels, labels])
  expect(faultsOf('/namespaces', updated, { name: 'a' })).toEqual([...shared, labels, deletion, labels])
})
