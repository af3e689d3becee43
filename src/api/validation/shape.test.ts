import { describe, expect, it } from 'vitest'
import { kindCodec } from '../scheme.js'

const errorsOf = (group: string, kind: string, object: object) =>
  (kindCodec({ group, version: 'v1', kind })?.validateShape?.({ metadata: {}, ...object } as never, undefined) ?? []).map(
    ({ reason, path }) => `${reason} ${path}`,
  )
const container = { name: 'main', image: 'x' }

describe('the shape of an object', () => {
  it('reports all missing required fields, including those of absent structs', () => {
    expect(errorsOf('apps', 'Deployment', {})).toEqual([
      'FieldValueRequired spec.selector',
      'FieldValueRequired spec.template.spec.containers',
    ])
    const pod = { spec: { containers: [{ image: 'x' }, { ...container, env: [{ value: 'v' }], volumeMounts: [{ name: 'a' }] }] } }
    expect(errorsOf('', 'Pod', pod)).toEqual([
      'FieldValueRequired spec.containers[0].name',
      'FieldValueRequired spec.containers[1].env[0].name',
      'FieldValueRequired spec.containers[1].volumeMounts[0].mountPath',
    ])
  })

  it('accepts zero, absent pointers and lists that may be empty', () => {
    expect(errorsOf('', 'Pod', { spec: { containers: [container] } })).toEqual([])
    expect(errorsOf('', 'Pod', { spec: { containers: null } })).toEqual(['FieldValueRequired spec.containers'])
    expect(errorsOf('', 'LimitRange', { spec: {} })).toEqual([])
    expect(errorsOf('storage.k8s.io', 'CSINode', { spec: { drivers: [] } })).toEqual([])
    expect(errorsOf('policy', 'PodDisruptionBudget', {})).toEqual([])
  })

  it('rejects unsupported enum values, also in lists', () => {
    expect(errorsOf('', 'Pod', { spec: { containers: [container], restartPolicy: 'Sometimes' } })).toEqual([
      'FieldValueNotSupported spec.restartPolicy',
    ])
    expect(errorsOf('networking.k8s.io', 'NetworkPolicy', { spec: { podSelector: {}, policyTypes: ['Ingress', 'Sideways'] } })).toEqual([
      'FieldValueNotSupported spec.policyTypes[1]',
    ])
  })

  it('skips the status and the fields that an update left untouched', () => {
    expect(errorsOf('', 'Pod', { spec: { containers: [container] }, status: { phase: 'Odd', conditions: [{}] } })).toEqual([])
    const spec = { containers: [] }
    const validate = kindCodec({ group: '', version: 'v1', kind: 'Pod' })?.validateShape
    expect(validate?.({ metadata: {}, spec } as never, { metadata: {}, spec } as never)).toEqual([])
  })
})
