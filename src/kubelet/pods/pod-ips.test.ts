import { expect, it } from 'vitest'
import { inNodeOrder } from './pod-ips.js'

it("puts the family of the node's primary IP first", () => {
  expect(inNodeOrder(['10.1.0.2', 'fd01::2'], ['fd89::21', '10.89.0.21'])).toEqual(['fd01::2', '10.1.0.2'])
  expect(inNodeOrder(['fd01::2', '10.1.0.2'], ['10.89.0.21'])).toEqual(['10.1.0.2', 'fd01::2'])
})
