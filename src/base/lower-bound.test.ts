import fc from 'fast-check'
import { expect, it } from 'vitest'
import { lowerBound } from './lower-bound.js'

const key = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 3 })

it('returns the number of keys that come before a key', () => {
  fc.assert(
    fc.property(fc.array(key), key, (keys, wanted) => {
      const items = keys.toSorted().map((each) => ({ key: each }))
      expect(lowerBound(items, wanted)).toBe(keys.filter((each) => each < wanted).length)
    }),
  )
})
