import { expect, it } from 'vitest'
import { leaf } from './field-tree.js'
import { Shape } from './shapes.js'

const fieldsOf = (...elements: string[]) => elements.reduce((shape, element) => shape.and(element, leaf), Shape.empty()).fields()
const forgetAll = () => fieldsOf(`f:${'x'.repeat(2 ** 21)}`)

it('the same members give the very same set, in order and frozen, until too much is remembered', () => {
  forgetAll()
  const fields = fieldsOf('f:value', 'f:name')
  expect(Object.keys(fields)).toEqual(['.', 'f:name', 'f:value'])
  expect(Object.isFrozen(fields)).toBe(true)
  expect(fieldsOf('f:value', 'f:name')).toBe(fields)
  forgetAll()
  expect(fieldsOf('f:value', 'f:name')).not.toBe(fields)
  expect(fieldsOf('f:value', 'f:name')).toEqual(fields)
})

it('what a member holds is part of the shape', () => {
  const inner = fieldsOf('f:x')
  expect(Shape.empty().and('f:a', inner).and('f:b', leaf).fields()).toEqual({ '.': {}, 'f:a': inner, 'f:b': {} })
  expect(Shape.empty().and('f:a', leaf).and('f:b', inner).fields()).toEqual({ '.': {}, 'f:a': {}, 'f:b': inner })
})

it('an empty container, and an item that is there twice, are fields without parts', () => {
  const [item, inner] = ['k:{"name":"a"}', fieldsOf('f:name')]
  expect(fieldsOf()).toEqual({})
  expect(Shape.empty().and(item, inner).and(item, inner).fields()).toEqual({ '.': {}, [item]: {} })
})

it('a shape that is larger than all that is remembered is whole nevertheless', () => {
  const names = Array.from({ length: 10_000 }, (_, i) => `f:${i}`)
  expect(Object.keys(fieldsOf(...names))).toEqual(['.', ...names.sort()])
})
