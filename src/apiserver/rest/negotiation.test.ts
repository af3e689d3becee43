import { expect, it } from 'vitest'
import { formsOf, inMetaVersion } from './forms.js'
import { encodingOf, negotiate } from './negotiation.js'

const table = (version: string) => `application/json;as=Table;v=${version};g=meta.k8s.io`

it('gives Tables in both versions of meta.k8s.io', () => {
  const accepted = negotiate(table('v1beta1'))
  const object = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1' }
  expect(inMetaVersion({ kind: 'Table', apiVersion: 'meta.k8s.io/v1', rows: [{ object }] }, accepted)).toEqual({
    kind: 'Table',
    apiVersion: 'meta.k8s.io/v1beta1',
    rows: [{ object: { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1beta1' } }],
  })
  expect(() => negotiate(table('v2'))).toThrow(/only the following/)
})

it('does not accept a g or v parameter without as', () => {
  expect(() => negotiate('application/json;v=v1')).toThrow(/only the following/)
  expect(negotiate('application/json;g=meta.k8s.io, application/yaml')).toEqual({ as: 'object', encoding: 'yaml' })
})

it('skips alternative representations for discovery and errors', () => {
  const metadata = (type: string) => `application/${type};as=PartialObjectMetadata;v=v1;g=meta.k8s.io`
  const accept = `${metadata('vnd.kubernetes.protobuf')},${metadata('json')},application/json`
  expect(negotiate(accept, { whole: true })).toEqual({ as: 'object', encoding: 'json' })
  expect(negotiate(accept)).toEqual({ as: 'PartialObjectMetadata', encoding: 'protobuf' })
  expect(encodingOf(accept)).toBe('json')
})

it.each([
  ['resource.k8s.io', 'resourceclaims', 'status', true],
  ['resource.k8s.io', 'resourceclaims', '', false],
  ['apps', 'deployments', 'status', false],
])('%s/%s %s without a Table: %s', (group, resource, subresource, withoutTable) => {
  const rest = { served: { info: { group, resource } }, info: { subresource } } as Parameters<typeof formsOf>[0]
  expect(formsOf(rest)).toEqual({ custom: false, withoutTable })
})
