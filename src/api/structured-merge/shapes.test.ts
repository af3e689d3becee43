import { expect, it } from 'vitest'
import { leaf } from './field-tree.js'
import { Shape } from './shapes.js'

const fieldsOf = (...elements: string[]) => elements.reduce((shape, element) => shape.and(element, leaf), Shape.empty()).fields()
const forgetAll = () => fieldsOf(`f:${'x'.repeat(2 ** 21)}`)

it('equal shapes share one sorted, frozen set until the cache is cleared', () => {
  forgetAll()
  const fields = fieldsOf('f:value', 'f:name')
  expect(Object.keys(fields)).toEqual(['.', 'f:name', 'f:value'])
  expect(Object.isFrozen(fields)).toBe(true)
  expect(fieldsOf('f:value', 'f:name')).toBe(fields)
  forgetAll()
  expect(fieldsOf('f:value', 'f:name')).not.toBe(fields)
  expect(fieldsOf('f:value', 'f:name')).toEqual(fields)
})

it('nested fields are part of the shape', () => {
  const inner = fieldsOf('f:x')
  expect(Shape.empty().and('f:a', inner).and('f:b', leaf).fields()).toEqual({ '.': {}, 'f:a': inner, 'f:b': {} })
  expect(Shape.empty().and('f:a', leaf).and('f:b', inner).fields()).toEqual({ '.': {}, 'f:a': {}, 'f:b': inner })
})

it('an empty container and a duplicate item are leaves', () => {
  const [item, inner] = ['k:{"name":"a"}', fieldsOf('f:name')]
  expect(fieldsOf()).toEqual({})
  expect(Shape.empty().and(item, inner).and(item, inner).fields()).toEqual({ '.': {}, [item]: {} })
})

it('a shape that is too large to cache is still complete', () => {
  const names = Array.from({ length: 10_000 }, (_, i) => `f:${i}`)
  expect(Object.keys(fieldsOf(...names))).toEqual(['.', ...names.sort()])
})

it('the contents leave out the container itself', () => {
  expect(Shape.empty().and('f:b', leaf).and('f:a', leaf).contents()).toEqual({ 'f:a': {}, 'f:b': {} })
  expect(Shape.empty().contents()).toBeUndefined()
})
