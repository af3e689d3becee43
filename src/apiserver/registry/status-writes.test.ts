import { expect, it } from 'vitest'
import type { UnknownObject } from '../../api/object.js'
import { keepMetadata, writesStatusAlone } from './status-writes.js'

const kindOf = (key: string, typeId?: string) => {
  const [group = '', resource = ''] = key.split('/')
  return { group, resource, typeId }
}

it.each([
  [kindOf('example.com/widgets', 'custom'), 'old', true],
  [kindOf('flowcontrol.apiserver.k8s.io/flowschemas'), 'old', true],
  [kindOf('certificates.k8s.io/podcertificaterequests'), 'old', true],
  [kindOf('resource.k8s.io/devicetaintrules'), 'old', true],
  [kindOf('storage.k8s.io/csinodes'), 'old', true],
  [kindOf('storagemigration.k8s.io/storageversionmigrations'), 'old', true],
  [kindOf('apiextensions.k8s.io/customresourcedefinitions'), 'new', false],
  [kindOf('batch/jobs'), 'new', false],
])('a write of the status of %o leaves the %s labels', (kind, left, isAlone) => {
  const object = { metadata: { labels: { a: 'new' }, managedFields: [] } } as UnknownObject
  keepMetadata(kind, object, { metadata: { labels: { a: 'old' } } } as UnknownObject)
  expect(object.metadata).toEqual({ labels: { a: left }, managedFields: [] })
  expect(writesStatusAlone(kind)).toBe(isAlone)
})

it.each([
  [kindOf('example.com/widgets', 'custom'), {}],
  [kindOf('flowcontrol.apiserver.k8s.io/flowschemas'), {}],
  [kindOf('resource.k8s.io/resourceclaims'), { generateName: 'new' }],
])('a write of the status of %o drops a new finalizer and keeps %o', (kind, kept) => {
  const object = { metadata: { generateName: 'new', finalizers: ['a.com/b'] } } as UnknownObject
  keepMetadata(kind, object, { metadata: {} } as UnknownObject)
  expect(object.metadata).toEqual(kept)
})
