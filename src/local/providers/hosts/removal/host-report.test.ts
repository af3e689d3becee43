import { expect, it } from 'vitest'
import { reportsOf } from './host-report.js'

const printed = (value, code = 0) => ({ code, stdout: JSON.stringify(value), stderr: '' })

function hostWith(index, { signs = '', power = 'on', ...results } = {}) {
  const addresses = { name: `cp-${index}`, ip: `10.89.0.1${index}`, ipv6: `fd00::1${index}` }
  return { ...addresses, power: async () => power, must: async () => signs, exec: async ([, , command]) => results[command] }
}

function etcdWith({ name = 'other', peerUrls = [], endpoints = [], role = 'follower' }, margin = 0) {
  const status = { clusterId: 'c', quorum: { margin }, members: [{ id: '1', name, endpoints, role, healthy: true }] }
  return { signs: 'member\nnode\n', status: printed(status, 1), members: printed([{ id: '1', peerUrls }]) }
}

it.each([
  ['its peer address, whatever its name', { name: 'cp-1', peerUrls: ['https://10.89.0.12:2380'] }, 'cp-2'],
  ['its IPv6 address', { peerUrls: ['https://[fd00::12]:2380'] }, 'cp-2'],
  ['its host name', { peerUrls: ['https://cp-2:2380'] }, 'cp-2'],
  ['the address from an engine', { endpoints: ['https://172.18.0.3:2379'] }, 'cp-2'],
  ['its name, if no host has its address', { name: 'cp-2', peerUrls: ['https://172.18.0.9:2380'] }, 'cp-2'],
])('finds the host of a member by %s', async (_, member, host) => {
  const [{ view }] = await reportsOf([hostWith(1, etcdWith(member)), { ...hostWith(2), nodeIp: async () => '172.18.0.3' }])
  expect(view).toEqual({ clusterId: 'c', hasQuorum: true, members: [{ id: '1', host, isVoter: true, isHealthy: true }] })
})

const failure = { code: 1, stdout: '', stderr: `${JSON.stringify({ error: { message: 'no member:\n  refused' } })}\n` }

it.each([
  ['is empty', {}, { hasMember: false, isNode: false }],
  ['is a worker', { signs: 'node\n' }, { hasMember: false, isNode: true }],
  ['is paused', { power: 'paused' }, { problem: 'is paused' }],
  [
    'has a silent member',
    { signs: 'member\n', status: failure, members: failure },
    { hasMember: true, isNode: false, problem: 'cannot query etcd (no member: refused)' },
  ],
  [
    'uses an external etcd without a quorum',
    { ...etcdWith({ role: 'learner' }, -1), signs: 'client\n' },
    {
      hasMember: false,
      isNode: false,
      view: { clusterId: 'c', hasQuorum: false, members: [{ id: '1', host: 'other', isVoter: false, isHealthy: true }] },
    },
  ],
])('reports a host that %s', async (_, settings, expected) => {
  expect(await reportsOf([hostWith(1, settings)])).toEqual([{ host: 'cp-1', ...expected }])
})
