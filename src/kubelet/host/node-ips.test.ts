import { expect, it } from 'vitest'
import { defaultDevice, defaultNodeIps, nodeIpsOf } from './node-ips.js'

const addresses = { IPv4: '192.0.2.1', IPv6: '2001:db8::1' }

it.each([
  ['0.0.0.0', ['192.0.2.1']],
  ['::', ['2001:db8::1']],
  ['2001:db8::7,192.0.2.7', ['2001:db8::7', '192.0.2.7']],
])('resolves --node-ip=%s', (flag, ips) => {
  expect(nodeIpsOf(flag.split(','), (family) => addresses[family])).toEqual(ips)
})

it.each(['192.0.2.7,192.0.2.8', '192.0.2.7,::', '192.0.2.7,x', '192.0.2.7,2001:db8::7,2001:db8::8'])('rejects --node-ip=%s', (flag) => {
  expect(() => nodeIpsOf(flag.split(','))).toThrow('neither one address nor a dual-stack pair')
})

it('uses the IPv6 address on a host without IPv4', () => {
  expect(defaultNodeIps('IPv4', (family) => (family === 'IPv6' ? addresses.IPv6 : undefined))).toEqual(['2001:db8::1'])
})

it('finds the default route, and skips the one that rejects packets', () => {
  const any = '0'.repeat(32)
  const ipv6 = (to: string, flags: string, device: string) => `${to} ${any} 00 ${any} 00000400 00000001 00000000 ${flags}     ${device}`
  const table = [
    ipv6(`fd89${'0'.repeat(28)} 40`, '00000001', 'eth1'),
    ipv6(`${any} 00`, '00200200', 'lo'),
    ipv6(`${any} 00`, '00000003', 'eth0'),
  ]
  expect(defaultDevice('IPv6', table.join('\n'))).toBe('eth0')
  expect(defaultDevice('IPv4', 'Iface\tDestination\neth2\t00000000\t0100590A\t0003\t0\t0\t0\t00000000\t0\t0\t0\n')).toBe('eth2')
})
