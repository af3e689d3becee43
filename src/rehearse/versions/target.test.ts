import { expect, test } from 'vitest'
import { parseTarget } from './target.js'

test.each([
  ['1.33', 'v1.33'],
  ['1.33.x', 'v1.33'],
  ['v1.33.2', 'v1.33.2'],
  ['1.33.2-gke.1111000', 'v1.33.2'],
  ['v1.33.2+k3s1', 'v1.33.2'],
  ['33', undefined],
  ['4.16', undefined],
  ['1.33.2.1', undefined],
  ['latest', undefined],
])('the target %s', (text, expected) => {
  expect(parseTarget(text)).toEqual(expected && { text: expected, minor: 33 })
})
