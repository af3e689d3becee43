import { expect, it } from 'vitest'
import { NodeAddresses } from './node-addresses.js'

it('gives thousands of nodes different addresses', () => {
  const addresses = new NodeAddresses(['IPv4', 'IPv6'])
  expect(new Set(Array.from({ length: 3000 }, (_, at) => addresses.assign(`node-${at}`)).flat()).size).toBe(6000)
})

it("avoids another Node's address, but not the node's own", () => {
  const [usual] = new NodeAddresses().assign('a')
  const ownedBy = (name: string) => new NodeAddresses(['IPv4'], (ip) => (ip === usual ? [{ metadata: { name } }] : []))
  expect(ownedBy('a').assign('a')).toEqual([usual])
  expect(ownedBy('b').assign('a')).not.toEqual([usual])
})
