import { expect, it } from 'vitest'
import type { ObjectMeta } from '../types/meta-v1.js'
import { FieldErrors } from './field-errors.js'
import { validateObjectMeta, type NamedKind } from './metadata.js'

function errorsOf(kind: string, metadata: ObjectMeta, old?: ObjectMeta): string[] {
  const [group = '', resource = ''] = kind.split('/')
  const of: NamedKind = { group, resource }
  const errors = new FieldErrors()
  validateObjectMeta(errors, of, { metadata }, old && { old: { metadata: old } })
  return errors.list.map(({ reason, path }) => `${reason} ${path}`)
}

/** An update can report the same error several times. */
const distinctErrorsOf = (...of: Parameters<typeof errorsOf>) => [...new Set(errorsOf(...of))]

const own = { name: 'a', finalizers: ['mine'] }
const odd = { name: 'a', finalizers: ['example.com/b c'] }

it('requires domain-qualified finalizers where upstream does, on create and update', () => {
  for (const old of [undefined, { name: 'a' }]) {
    expect(distinctErrorsOf('/configmaps', own, old)).toEqual(['FieldValueInvalid metadata.finalizers[0]'])
    expect(errorsOf('node.k8s.io/runtimeclasses', own, old)).toEqual([])
  }
})

it('rejects malformed and conflicting finalizers on create and update', () => {
  const both = { name: 'a', finalizers: ['orphan', 'foregroundDeletion'] }
  for (const kind of ['apps/deployments', '/configmaps', 'example.com/widgets'])
    for (const metadata of [odd, both])
      for (const old of [undefined, { name: 'a' }])
        expect(distinctErrorsOf(kind, metadata, old)).toEqual(['FieldValueInvalid metadata.finalizers'])
})

it('rejects a negative generation', () => {
  expect(errorsOf('/configmaps', { name: 'a', generation: -1 })).toEqual(['FieldValueInvalid metadata.generation'])
})

it("repeats an update's errors as often as the kind revalidates its metadata", () => {
  const updated = { name: 'a', labels: { 'x y': '' }, deletionTimestamp: '2001-01-01T00:00:00Z' }
  const [labels, deletion] = ['FieldValueInvalid metadata.labels', 'FieldValueInvalid metadata.deletionTimestamp']
  const shared = [labels, deletion, labels]
  expect(errorsOf('policy/poddisruptionbudgets', updated, { name: 'a' })).toEqual(shared)
  expect(errorsOf('apps/deployments', updated, { name: 'a' })).toEqual([...shared, deletion, labels])
  expect(errorsOf('/configmaps', updated, { name: 'a' })).toEqual([...shared, deletion, labels, labels])
  expect(errorsOf('/namespaces', updated, { name: 'a' })).toEqual([...shared, labels, deletion, labels])
})

it('reserves the names of static admission manifests, except for existing objects', () => {
  const [kind, metadata] = ['admissionregistration.k8s.io/validatingadmissionpolicies', { name: 'a.static.k8s.io' }]
  expect(errorsOf(kind, metadata)).toEqual(['FieldValueInvalid metadata.name'])
  expect(errorsOf(kind, metadata, metadata)).toEqual([])
})

it('limits the length of a new field manager name', () => {
  const metadata = { name: 'a', managedFields: [{ manager: 'm'.repeat(129) }] }
  expect(errorsOf('/configmaps', metadata)).toEqual(['FieldValueTooLong metadata.managedFields[0].manager'])
  expect(errorsOf('/configmaps', metadata, metadata)).toEqual([])
})

it("does not apply the name rule to a ReplicationController's generateName", () => {
  expect(errorsOf('/replicationcontrollers', { name: 'a', generateName: 'A' })).toEqual([])
})
