import { expect, it } from 'vitest'
import { parseFieldSelector } from '../../api/selectors/field.js'
import type { ServedResource } from '../registry/resource.js'
import { selectedFields } from './selected-fields.js'

const fieldNames = ['involvedObject.name', 'reportingComponent', 'spec.nodeName']
const select = (group: string, resource: string, selector: string, info: object = { namespaced: true }, own = fieldNames) => {
  const served = { info: { group, resource, ...info }, stored: { cacher: { layout: { fieldNames: own } } } }
  return selectedFields(served as unknown as ServedResource, parseFieldSelector(selector)).map(({ field }) => field)
}

it('maps events.k8s.io/v1 fields to core/v1 and rejects the core names', () => {
  expect(select('events.k8s.io', 'events', 'regarding.name=a,reportingController=b')).toEqual(['involvedObject.name', 'reportingComponent'])
  expect(() => select('events.k8s.io', 'events', 'involvedObject.name=a')).toThrow(/not supported/)
})

it('rejects metadata.namespace for Nodes and cluster-scoped custom resources, but not for PVs', () => {
  expect(() => select('', 'nodes', 'metadata.namespace=a', { namespaced: false })).toThrow(/not supported/)
  expect(() => select('a.b', 'cs', 'metadata.namespace=a', { namespaced: false, typeId: 'custom' })).toThrow(/not supported/)
  expect(select('', 'persistentvolumes', 'metadata.namespace=', { namespaced: false })).toEqual(['metadata.namespace'])
})

it('accepts spec.host as an alias of spec.nodeName', () => {
  expect(select('', 'pods', 'spec.host=a')).toEqual(['spec.nodeName'])
})

it("rejects other fields with each kind's own message", () => {
  expect(() => select('', 'pods', 'a=b')).toThrow('field label not supported: a')
  expect(() => select('batch', 'jobs', 'a=b')).toThrow('field label "a" not supported for Job')
  expect(() => select('', 'configmaps', 'a=b', { namespaced: true }, [])).toThrow(
    '"a" is not a known field selector: only "metadata.name", "metadata.namespace"',
  )
})
