import { describe, expect, it } from 'vitest'
import { quorumOf } from '../../../base/quorum.js'
import type { MemberState } from '../../etcd/cluster-state.js'
import { peerUrlOf } from '../../etcd/testdata/model/host.js'
import { situation } from '../../etcd/testdata/model/situations.js'
import { leaveCluster, removalBlockerOf } from './etcd-member.js'

/** Builds a cluster from a string such as "a b- c", where "-" marks an unhealthy member. */
function cluster(text: string): Parameters<typeof removalBlockerOf>[0] {
  const members = text
    .split(' ')
    .map((word): MemberState => ({ id: word, name: word.replace('-', ''), endpoints: [], role: 'follower', healthy: !word.endsWith('-') }))
  const healthy = members.filter((member) => member.healthy).length
  const needed = quorumOf(members.length)
  return { members, quorum: { voters: members.length, needed, healthy, margin: healthy - needed } }
}

describe('removing an etcd member', () => {
  it.each([
    ['a', undefined],
    ['a b c', undefined],
    ['a b- c d e', undefined],
    ['a b', undefined],
    ['a b- c', 'etcd would lose quorum without this member because b is unhealthy'],
    ['a b- c-', 'etcd has lost quorum (b, c are unhealthy), so no member can be removed'],
  ])('from %s: %s', (members, fault) => {
    expect(removalBlockerOf(cluster(members), 'a')).toBe(fault)
  })

  it('is allowed if that member is the unhealthy one', () => {
    expect(removalBlockerOf(cluster('a- b c'), 'a')).toBeUndefined()
  })
})

describe('leaving the current cluster', () => {
  it.each([
    ['a running member', () => undefined, 'a', { others: 2 }, ['remove a']],
    ['a stopped member', (s) => s.off('a'), 'a', { others: 2 }, ['remove a']],
    ['a member that the others need', (s) => s.off('b'), 'a', { blocker: expect.stringContaining('would lose quorum') }, []],
    ['the only member', (s) => s.recoverOnC(), 'c', { others: 0 }, []],
    ['a fenced member', (s) => s.recoverOnC(), 'a', { others: 1 }, []],
    [
      'a fenced member with the only reachable data',
      (s) => s.recoverOnC().then(() => s.off('c')),
      'a',
      { blocker: expect.stringMatching(/^.*fenced.*$/) },
      [],
    ],
  ])('as %s', async (_, prepare, host, outcome, changes) => {
    const s = await situation()
    await prepare(s)
    const shell = s.on(host)
    expect([await leaveCluster(peerUrlOf(host), shell.survey), shell.changes]).toEqual([outcome, changes])
  })
})
