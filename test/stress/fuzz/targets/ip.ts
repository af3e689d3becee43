/** IP addresses and CIDRs: the parser agrees with node:net, and formatting round-trips. */
import assert from 'node:assert/strict'
import { isIP } from 'node:net'
import fc from 'fast-check'
import { contains, formatIp, parseCidr, parseIp, parseOldIp } from '../../../../src/api/ip.js'
import { sequence } from '../arbitraries.js'
import type { Target } from '../target.js'

export const target: Target = {
  run(bytes) {
    const text = bytes.toString()
    const [address = ''] = text.split('/')
    const ip = parseIp(address)
    // node:net accepts a zone ("%eth0") and Kubernetes does not.
    assert.equal(ip?.family ?? 'IPv0', `IPv${address.includes('%') ? 0 : isIP(address)}`)
    if (ip) assert.deepEqual(parseIp(formatIp(ip)), ip)
    const lenient = parseOldIp(address)
    if (ip) assert.deepEqual(lenient, ip)
    const cidr = parseCidr(text)
    if (cidr) assert.ok(ip && contains(cidr, ip))
  },
  valid: sequence(fc.oneof(fc.ipV4(), fc.ipV6()), fc.oneof(fc.constant(''), sequence('/', fc.nat(32)))),
  findings: {
    'a million zeros': '0'.repeat(1_000_000),
    'an IPv4 part before "::"': '1.2.3.4::1',
  },
}
