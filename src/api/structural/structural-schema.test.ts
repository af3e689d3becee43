import { expect, it } from 'vitest'
import type { UnknownObject } from '../object.js'
import { describeFieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { compileStructural } from './structural-schema.js'

const integer = { type: 'integer' }
const schema = {
  type: 'object',
  properties: {
    spec: { type: 'object', properties: { size: { ...integer, enum: [1, 2] }, share: { type: 'number', minimum: 0.5, maximum: 1 } } },
    status: { type: 'object', required: ['at', 'at'], properties: { count: { ...integer, minimum: 0 } } },
  },
}
const structural = compileStructural(
  () => schema as unknown as JSONSchemaProps,
  () => () => true,
)
const object = (members: object) => ({ metadata: { name: 'a' }, ...members }) as unknown as UnknownObject

it('status validation reports only status errors, with messages relative to the status', () => {
  const errors = (status: unknown) =>
    structural.validateStatus(object({ spec: { size: 9 }, status })).map((error) => `${error.path} ${describeFieldError(error, false)}`)
  expect(errors({ count: -1 })).toEqual([
    'status.count Invalid value: -1: count in body should be greater than or equal to 0',
    'status.at Required value',
  ])
  expect(errors('x')).toEqual(['status Invalid value: "string":  in body must be of type object: "string"'])
})

it('errors format numbers as Go does', () => {
  const errors = (spec: object) => structural.validate(object({ spec })).map((error) => describeFieldError(error, false))
  expect(errors({ size: 3 })).toEqual(['Unsupported value: 3: supported values: "1", "2"'])
  expect(errors({ share: 2 ** 63 })).toEqual(['Invalid value: 9.223372036854776e+18: spec.share in body should be less than or equal to 1'])
  expect(errors({ size: 2 ** 63 })).toEqual(
    expect.arrayContaining([
      'Unsupported value: 9.223372036854776e+18: supported values: "1", "2"',
      'Invalid value: "": Checked value must be of type integer (default format) in spec.size',
    ]),
  )
})

it('a whole number is compared with the whole part of a bound', () => {
  const errors = (share: number) => structural.validate(object({ spec: { share } })).map((error) => describeFieldError(error, false))
  expect([errors(0), errors(1)]).toEqual([[], []])
  expect(errors(-1)).toEqual(['Invalid value: -1: spec.share in body should be greater than or equal to 0'])
  expect(errors(0.25)).toEqual(['Invalid value: 0.25: spec.share in body should be greater than or equal to 0.5'])
})

it('null matches no enum value, not even null', () => {
  const nullable = { type: 'object', properties: { spec: { type: 'string', nullable: true, enum: ['a', null] } } }
  const { validate } = compileStructural(
    () => nullable as unknown as JSONSchemaProps,
    () => () => true,
  )
  expect(validate(object({ spec: null })).map(({ reason }) => reason)).toEqual(['FieldValueNotSupported'])
  expect(validate(object({ spec: 'a' }))).toEqual([])
})

it('a bound that does not fit the type is compared as a float', () => {
  const size = { type: 'object', properties: { spec: { type: 'integer', multipleOf: 0.5, minimum: 1.5 } } }
  const { validate } = compileStructural(
    () => size as unknown as JSONSchemaProps,
    () => () => true,
  )
  const errorPaths = (spec: number) => validate(object({ spec })).map(({ path }) => path)
  expect(errorPaths(2)).toEqual(['<nil>', '<nil>'])
  expect(errorPaths(1)).toEqual(['<nil>', '<nil>', 'spec'])
})

it('a format without a type accepts a string but not a number', () => {
  const address = { type: 'object', properties: { spec: { 'x-kubernetes-preserve-unknown-fields': true, anyOf: [{ format: 'ipv4' }] } } }
  const { validate } = compileStructural(
    () => address as unknown as JSONSchemaProps,
    () => () => true,
  )
  expect(validate(object({ spec: '10.0.0.1' }))).toEqual([])
  expect(validate(object({ spec: 1 })).map(({ reason }) => reason)).toContain('FieldValueTypeInvalid')
})

it('a non-nullable null is defaulted, also in lists and maps', () => {
  const text = { type: 'string', default: 'x' }
  const free = {
    type: 'object',
    properties: {
      list: { type: 'array', items: text },
      map: { type: 'object', additionalProperties: text },
      plain: { type: 'object', additionalProperties: { type: 'string' } },
    },
  }
  const { decode, applyDefaults } = compileStructural(
    () => free as unknown as JSONSchemaProps,
    () => () => true,
  )
  const made = decode({ list: [null, 'a'], map: { a: null, b: 'b' }, plain: { a: null } })
  applyDefaults(made)
  expect(made).toMatchObject({ list: ['x', 'a'], map: { a: 'x', b: 'b' } })
  expect((made as unknown as { plain: object }).plain).toEqual({})
})
