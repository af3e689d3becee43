import { expect, it } from 'vitest'
import { checkFree, firstSlice, internalSubnet } from './subnet-choice.js'

const used = (...cidrs: string[]) => cidrs.map((cidr) => ({ cidr, user: 'the network "other"' }))

it('chooses the next free subnet after the seed', () => {
  expect(internalSubnet(used('198.19.6.0/23', 'fd89::/16', ''), 6)).toBe('198.19.8.0/24')
  expect(internalSubnet(used('198.19.127.1/24'), 255)).toBe('198.19.0.0/24')
})

it('names the network that is in the way', () => {
  expect(() => checkFree('192.168.7.0/24', used('192.168.0.0/20'), '')).toThrow(
    '192.168.7.0/24: it overlaps the network "other" (192.168.0.0/20)',
  )
  expect(() => internalSubnet(used('198.18.0.0/15'), 0)).toThrow(
    expect.objectContaining({ code: 'SubnetBusy', remedy: expect.stringContaining('--subnet') }),
  )
})

it('takes a /24 only from a range that has one', () => {
  expect(['172.18.0.0/16', '10.89.3.0/24', '10.10.0.32/27'].map(firstSlice)).toEqual(['172.18.0.0/24', '10.89.3.0/24', undefined])
})
