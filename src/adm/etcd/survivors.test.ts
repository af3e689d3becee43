import { expect, it } from 'vitest'
import { assertQuorumLost, type ReachedMember } from './survivors.js'

const members = [{ id: '1' }, { id: '2' }, { id: '3' }, { id: '4', isLearner: true }]
const member = (memberId: string, status = {}) =>
  ({
    name: memberId,
    url: '',
    status: { memberId, clusterId: '7', leaderId: '0', ...status },
    view: { members },
  }) as unknown as ReachedMember
const check = (reached: ReachedMember[], error: string) => () => assertQuorumLost({ reached, unreached: [{ url: '', error }] }, () => '')

it.each([
  ['no member responds', []],
  ['a minority responds', [member('1')]],
  ['one member responds at two URLs', [member('1'), member('1')]],
  ['the second member is a learner', [member('1'), member('4')]],
  ['the second member belongs to another cluster', [member('1'), member('2', { clusterId: '8' })]],
])('takes quorum for lost if %s', (_, reached) => {
  expect(check(reached, 'connect ECONNREFUSED')).not.toThrow()
})

it.each([
  ['a member has a leader', [member('1', { leaderId: '2' })], '', 'ClusterAlive'],
  ['a majority is electing a leader', [member('1'), member('2')], '', 'ClusterAlive'],
  ['a member fails the TLS handshake', [member('1')], 'certificate has expired', 'EtcdUnreachable'],
])('does not take quorum for lost if %s', (_, reached, error, code) => {
  expect(check(reached, error)).toThrow(expect.objectContaining({ code }))
})
