import { expect, test } from 'vitest'
import { planNetworks, prefixFor } from './networks.js'

test('a node gets a /24: a /16 holds 256 nodes, and more nodes get a wider range', () => {
  expect(planNetworks({}, 256)).toEqual({ podCidr: '10.244.0.0/16', nodeMask: 24, nodesMax: 256, serviceCidr: '10.96.0.0/12' })
  expect(planNetworks({}, 257)).toMatchObject({ podCidr: '10.244.0.0/15', nodesMax: 512 })
  expect(planNetworks({}, 5_003)).toMatchObject({ podCidr: '10.224.0.0/11', nodesMax: 8_192, serviceCidr: '10.96.0.0/12' })
  expect([1, 2, 3, 256, 257].map((nodes) => prefixFor(nodes, 24))).toEqual([24, 23, 22, 16, 15])
  expect(() => planNetworks({}, 40_000)).toThrow('cannot find a free private /8 range')
})

test('rejects a pod CIDR that is too small for the nodes', () => {
  expect(() => planNetworks({ podCidr: '10.1.0.0/20' }, 17)).toThrow('has room for 16 nodes (a /24 each), but the cluster has 17 nodes')
  expect(planNetworks({ podCidr: '10.1.0.0/20' }, 16).nodesMax).toBe(16)
  expect(() => planNetworks({ podCidr: '10.1.0.0/25' }, 1)).toThrow('room for 0 nodes')
})

test('rejects overlapping pod and Service CIDRs, and chooses defaults that do not overlap', () => {
  expect(() => planNetworks({ podCidr: '10.96.0.0/13', serviceCidr: '10.96.128.0/20' }, 3)).toThrow('overlap')
  expect(planNetworks({ podCidr: '10.0.0.0/8' }, 3).serviceCidr).toBe('172.20.0.0/16')
  expect(planNetworks({ serviceCidr: '10.244.0.0/16' }, 3).podCidr).toBe('10.32.0.0/16')
})

test('rejects an endpoint inside the pod or Service CIDR', () => {
  expect(() => planNetworks({}, 3, '10.244.0.5')).toThrow('--endpoint 10.244.0.5 is inside the pod or Service range 10.244.0.0/16')
  expect(planNetworks({}, 3, '10.0.0.5').podCidr).toBe('10.244.0.0/16')
})

test("rejects malformed CIDRs and a Service CIDR outside kubeadm's size limits", () => {
  expect(() => planNetworks({ serviceCidr: '10.0.0.0/8' }, 3)).toThrow('requires a prefix length from /12 to /28')
  expect(() => planNetworks({ serviceCidr: '10.0.0.0/30' }, 3)).toThrow('requires a prefix length from /12 to /28')
  expect(() => planNetworks({ podCidr: '10.244.0.0' }, 3)).toThrow('is not a valid CIDR')
  expect(() => planNetworks({ podCidr: '10.1.0.0/16,10.2.0.0/16' }, 3)).toThrow('one IPv4 and one IPv6 CIDR')
})

test('validates the size and family order of dual-stack CIDRs', () => {
  const both = { podCidr: '10.244.0.0/16,fd00:10:244::/56', serviceCidr: '10.96.0.0/16,fd00:10:96::/112' }
  expect(planNetworks(both, 200)).toEqual({ ...both, nodeMask: 24, nodesMax: 256 })
  expect(() => planNetworks({ podCidr: 'fd00:10:244::/56' }, 3)).toThrow('the primary IP family is IPv6 for pods but IPv4 for Services')
  expect(() => planNetworks({ ...both, podCidr: '10.244.0.0/16,fd00:10:244::/40' }, 3)).toThrow('too large')
})
