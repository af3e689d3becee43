import { expect, it } from 'vitest'
import { TransientMap } from './transient-map.js'

it('returns each value once from take or takeAll', () => {
  const map = new TransientMap()
  for (const key of [1, 2, 3]) map.set(key, `value ${key}`)
  expect([map.get(2), map.take(2), map.take(2), map.get(2), map.size]).toEqual(['value 2', 'value 2', undefined, undefined, 2])
  expect([map.takeAll(), map.size]).toEqual([['value 1', 'value 3'], 0])
})
