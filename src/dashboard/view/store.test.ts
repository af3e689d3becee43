import { expect, it } from 'vitest'
import type { MemberHealth } from '../../local/status/etcd-health.js'
import type { NodeView } from '../model.js'
import type { HostReadings } from '../observe/host-poller.js'
import { hostedStore } from './store.js'

function membersOf(reports: Record<string, Partial<MemberHealth>>, { partitioned = '', electionMs = 0 } = {}) {
  const hosts = { storeKind: 'stacked', members: ['a', 'b', 'c'], reports: new Map(Object.entries(reports)), powerOf: () => 'on' }
  const nodes = new Map([[partitioned, { partition: 1 } as NodeView]])
  const { members } = hostedStore(hosts as unknown as HostReadings, nodes, electionMs).store
  return members.map(({ role, isHealthy, lag }) => `${role} ${isHealthy} ${lag}`)
}

const leader = (term: number, index = 100) => ({ healthy: true, leader: true, term, index })
const follower = (term: number, index = 100) => ({ healthy: true, leader: false, term, index })
const candidate = { healthy: false, leader: false, term: 2, index: 100 }

it('takes the leader of the highest term, and measures the lag from it', () => {
  expect(membersOf({ a: leader(2, 90), b: leader(3), c: follower(3, 99) })).toEqual([
    'follower true 10',
    'leader true 0',
    'follower true 1',
  ])
})

it('does not report a lost quorum during an election, unless the election fails', () => {
  expect(membersOf({ b: candidate, c: candidate })).toEqual([
    'down false undefined',
    'leaderless true undefined',
    'leaderless true undefined',
  ])
  expect(membersOf({ b: candidate, c: candidate }, { electionMs: 10_000 })).toContain('leaderless false undefined')
})

it('ignores a leader that is cut off from the majority', () => {
  expect(membersOf({ a: leader(2), b: follower(2), c: follower(2) }, { partitioned: 'a' })).toEqual([
    'isolated false undefined',
    'leaderless true undefined',
    'leaderless true undefined',
  ])
  expect(membersOf({ a: leader(2) })[0]).toBe('leaderless true undefined')
})
