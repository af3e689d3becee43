import { expect, it } from 'vitest'
import { quorumOf, remainingLosses } from '../../../base/quorum.js'
import type { MemberState } from '../../etcd/cluster-state.js'
import { restartImpactOf } from './restart-impact.js'

/** In a string such as "a b-", "-" marks an unhealthy member. */
it.each([
  ['a', {}],
  ['a b', { warning: expect.stringContaining('cannot accept writes while') }],
  ['a b c', {}],
  ['a b c-', { problem: expect.stringContaining('these members are unhealthy: c') }],
  ['a b c d e-', {}],
])('the impact of restarting a member of %s is %j', (text, expected) => {
  const members = text
    .split(' ')
    .map((word): MemberState => ({ id: word, name: word.replace('-', ''), endpoints: [], role: 'follower', healthy: !word.endsWith('-') }))
  const [voters, healthy] = [members.length, members.filter((member) => member.healthy).length]
  const quorum = { voters, healthy, needed: quorumOf(voters), margin: remainingLosses(voters, healthy) }
  expect(restartImpactOf({ members, quorum })).toEqual(expected)
})
