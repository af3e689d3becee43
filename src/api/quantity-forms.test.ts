import { expect, it } from 'vitest'
import { samePodTemplate, withQuantityFormsOf } from './quantity-forms.js'
import { typeSchema } from './schema/schema.js'

const podSpec = typeSchema('io.k8s.api.core.v1.PodSpec')
const spec = (memory: string, value = memory) => ({
  containers: [{ name: 'app', env: [{ name: 'SIZE', value }], resources: { limits: { memory } } }],
})

it('takes the form of an equal quantity, and of no other string', () => {
  const value = spec('1Gi')
  expect(withQuantityFormsOf(podSpec, value, spec('1073741824'))).toStrictEqual(spec('1073741824', '1Gi'))
  expect(value).toEqual(spec('1Gi'))
})

it.each([spec('1Gi'), spec('1073741825'), spec('invalid'), { containers: [{ resources: { limits: {} } }] }, {}, undefined])(
  'returns the same object for the model %j',
  (model) => {
    const value = spec('1Gi')
    expect(withQuantityFormsOf(podSpec, value, model)).toBe(value)
  },
)

it('does not take two invalid quantities for equal', () => {
  expect(withQuantityFormsOf(podSpec, spec('one'), spec('two'))).toEqual(spec('one'))
})

it('compares pod templates by the values of their quantities', () => {
  expect(samePodTemplate({ spec: spec('1Gi', '') }, { spec: spec('1073741824', '') })).toBe(true)
  expect(samePodTemplate({ spec: spec('1Gi', '') }, { spec: spec('1G', '') })).toBe(false)
})

it('accepts a type that refers to itself', () => {
  const crd = typeSchema('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition')
  expect(withQuantityFormsOf(crd, { spec: { group: '1k' } }, { spec: { group: '1000' } })).toEqual({ spec: { group: '1k' } })
})

it('keeps a field that the schema lacks, and a value that is no string', () => {
  const value = { unknown: '1k', overhead: { cpu: 1000 } }
  expect(withQuantityFormsOf(podSpec, value, { unknown: '1000', overhead: { cpu: '1k' } })).toBe(value)
  expect(withQuantityFormsOf(podSpec, { overhead: { cpu: '1k' } }, { overhead: { cpu: 1000 } })).toEqual({ overhead: { cpu: '1k' } })
})

it('does not read the fields that cannot have a quantity', () => {
  const affinity = new Proxy({}, { ownKeys: () => expect.unreachable() })
  expect(withQuantityFormsOf(podSpec, { affinity }, { affinity: {} }).affinity === affinity).toBe(true)
})
