import { expect, it } from 'vitest'
import { defaultCluster } from '../config/defaults.js'
import { networkErrors } from './network.js'

const cluster = defaultCluster({ networking: { podSubnet: '10.244.0.0/16' } })

it.each([
  [{ network: {} }, 'host-gw'],
  [{ network: { backend: 'vxlan' } }, 'vxlan'],
  [{ network: { disabled: true } }, undefined],
  [{ network: { backend: 'vxlan' }, skippedPhases: ['addon'] }, undefined],
] as const)('accepts %j if the installed backend is %s', (choices, installed) => {
  expect(networkErrors({ cluster, ...choices }, installed)).toEqual([])
})

it.each([
  [{ backend: 'host-gw' }, 'vxlan', /^NetworkConfiguration: backend cannot change from vxlan to host-gw.*Edit --backend/],
  [{ disabled: true }, 'vxlan', /disabled cannot change from false to true.*Replace the DaemonSet/],
  [{}, undefined, /disabled cannot change from true to false.*init phase addon network/],
] as const)('rejects %j if the installed backend is %s', (network, installed, error) => {
  expect(networkErrors({ cluster, network }, installed)).toEqual([expect.stringMatching(error)])
})
