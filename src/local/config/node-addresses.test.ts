import { expect, it } from 'vitest'
import type { ClusterSettings } from './layout/settings.js'
import { apiServiceIp } from './layout/subnets.js'
import { nodeIps, subnetsOf, workerAddress } from './node-addresses.js'

it.each<[ClusterSettings, string[], string]>([
  [{}, ['172.18.1.32'], '10.96.0.1'],
  [{ ipFamily: 'ipv6' }, ['fd00:172:18::120'], 'fd00:10:96::1'],
  [{ ipFamily: 'dual' }, ['172.18.1.32', 'fd00:172:18::120'], '10.96.0.1'],
  [{ ipFamily: 'dual', serviceSubnet: 'fd02::/112,10.1.0.0/16' }, ['fd00:172:18::120', '172.18.1.32'], 'fd02::1'],
])('puts the primary family first with the settings %j', (settings, ips, serviceIp) => {
  expect(nodeIps(workerAddress(256, settings), settings)).toEqual(ips)
  expect(apiServiceIp(subnetsOf(settings))).toBe(serviceIp)
})
