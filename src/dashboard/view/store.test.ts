import { expect, it } from 'vitest'
import { alone, recovered, responding } from '../../adm/testdata/etcd-reports.js'
import type { MemberReport } from '../../local/status/probes.js'
import type { NodeView } from '../model.js'
import type { HostReadings } from '../observe/host-poller.js'
import { hostedStore } from './store.js'

function membersOf(reports: readonly MemberReport[], { partitioned = '', electionMs = 0 } = {}) {
  const hosts = {
    storeKind: 'stacked',
    members: ['cp-1', 'cp-2', 'cp-3'],
    reports: new Map(reports.map((each) => [each.node, each])),
    powerOf: () => 'on',
  }
  const nodes = new Map([[partitioned, { partition: 1 } as NodeView]])
  const { members } = hostedStore(hosts as unknown as HostReadings, nodes, electionMs).store
  return members.map(({ role, isHealthy, lag }) => `${role} ${isHealthy} ${lag}`)
}

const candidates = [2, 3].map((host) => responding(host, { leaderId: '0' }))
const elected = { leaderId: '2', raftTerm: 3 }

it('takes the leader of the highest term, and measures the lag from it', () => {
  expect(membersOf([responding(1, { raftIndex: 90 }), responding(2, elected), responding(3, { ...elected, raftIndex: 99 })])).toEqual([
    'follower true 10',
    'leader true 0',
    'follower true 1',
  ])
})

it('does not report a lost quorum during an election, unless the election fails', () => {
  expect(membersOf(candidates)).toEqual(['down false undefined', 'leaderless true undefined', 'leaderless true undefined'])
  expect(membersOf(candidates, { electionMs: 10_000 })).toContain('leaderless false undefined')
})

it('ignores a leader that is cut off from the majority', () => {
  expect(membersOf([responding(1), responding(2), responding(3)], { partitioned: 'cp-1' })).toEqual([
    'isolated false undefined',
    'leaderless true undefined',
    'leaderless true undefined',
  ])
})

it('counts no member as healthy without a quorum, as `quorate status` does', () => {
  expect(membersOf([responding(1)])).toEqual(['leaderless false undefined', 'down false undefined', 'down false undefined'])
})

it('shows the restored member as the leader, whether or not the old members run', () => {
  expect(membersOf([alone(3)])).toEqual(['outsider false undefined', 'outsider false undefined', 'leader true 0'])
  expect(membersOf([responding(1), responding(2), recovered(3)])).toEqual([
    'replaced false undefined',
    'replaced false undefined',
    'leader true 0',
  ])
})
