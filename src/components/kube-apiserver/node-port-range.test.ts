import { expect, it } from 'vitest'
import { nodePortRange } from './node-port-range.js'

it.each([
  ['80-90', 80, 90],
  ['80+10', 80, 90],
  ['80', 80, 80],
  ['', 30000, 32767],
])('reads the range %j', (text, first, last) => {
  expect(nodePortRange(text)).toEqual({ first, last })
})

it.each(['90-80', '1-65536', '80:90'])('rejects the range %j', (text) => {
  expect(() => nodePortRange(text)).toThrow('is not a range of ports')
})
