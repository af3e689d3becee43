import { networkInterfaces } from 'node:os'
import { expect, it } from 'vitest'
import { isThisMachine } from './this-machine.js'

it.each(['127.0.0.1', '127.255.0.9', '::1', '0:0:0:0:0:0:0:1', '::ffff:127.0.0.1', '::ffff:7f00:2', '0.0.0.0', '::'])(
  '%s is this machine',
  (address) => expect(isThisMachine(address)).toBe(true),
)

it('the address of each interface is this machine', () => {
  const addresses = Object.values(networkInterfaces()).flatMap((each) => each ?? [])
  expect(addresses.filter(({ address }) => !isThisMachine(address))).toEqual([])
})

it.each(['203.0.113.77', '128.0.0.1', '2001:db8::77', '::ffff:203.0.113.77'])('%s is another machine', (address) => {
  expect(isThisMachine(address)).toBe(false)
})
