import { expect, it } from 'vitest'
import { alone, listed, recovered, responding, silent } from '../../testdata/etcd-reports.js'
import { activeAlarms, etcdHealthOf } from './health.js'
import type { EtcdReport } from './report.js'

function summaryOf(...args: Parameters<typeof etcdHealthOf>): string {
  const { quorum, outsiders, split } = etcdHealthOf(...args)
  const others = outsiders.map(({ report, standing = 'unlisted' }) => `${report.node} ${standing}`).sort()
  return [`${quorum.healthy} of ${quorum.voters}`, ...others, ...(split.length > 0 ? ['split'] : [])].join(', ')
}

const two = [responding(1), responding(2)]
const restored = recovered(3)
const leaderless = { leaderId: '0' }
const pair = { members: [listed(1), listed(2)] }
const forced = { leaderId: '3', members: [listed(3)] }
const fenced = { replacement: { clusterId: '7', successorId: '8', endpoint: 'https://cp-3:2379' } }

it.each<[string, EtcdReport[], string]>([
  ['all members respond', [...two, responding(3)], '3 of 3'],
  ['a listed member was not queried', two, '2 of 3'],
  ['no member responds', [1, 2, 3].map(silent), '0 of 3'],
  ['one member survives', [silent(1), silent(2), responding(3, leaderless)], '0 of 3'],
  [
    'a learner has joined',
    [responding(1, { members: [listed(1), listed(2, { isLearner: true })] }), responding(2, { members: [] })],
    '1 of 1',
  ],
  ['a member has missed a join', [responding(1), responding(2, { ...pair, ...leaderless }), responding(3)], '2 of 3'],
  ['a member has missed its removal', [responding(1, pair), responding(2, pair), responding(3, leaderless)], '2 of 2, cp-3 removed'],
  ['the last node was restored', [silent(1), silent(2), alone(3)], '1 of 1, cp-1 unlisted, cp-2 unlisted'],
  ['the old majority has returned', [...two, restored], '1 of 1, cp-1 replaced, cp-2 replaced, split'],
  ['nobody chose a restored member', [...two, alone(3)], '2 of 3, cp-3 replaced, split'],
  ['only the old majority runs', [responding(1, {}, fenced), responding(2), silent(3)], '0 of 1, cp-1 replaced, cp-2 replaced'],
  ['a member has started empty', [...two, alone(3, {})], '2 of 3, cp-3 stray, split'],
  ['an empty member has kept its IDs', [...two, responding(3, forced, { kubernetesUid: 'b' })], '2 of 3, cp-3 stray, split'],
  ['only the empty member has a leader', [responding(1, leaderless), silent(2), alone(3, {})], '0 of 3, cp-3 stray, split'],
  ['the data of one side is unknown', [...two, { ...alone(3), lineage: undefined }], '2 of 3, cp-3 rival, split'],
  ['--force-new-cluster has kept the IDs and the data', [...two, responding(3, forced)], '2 of 3, cp-3 rival, split'],
])('counts the members that etcd lists if %s', (_, reports, summary) => {
  expect([summaryOf(reports), summaryOf(reports.toReversed())]).toEqual([summary, summary])
})

it('describes the selected cluster, even if another one has replaced it', () => {
  expect(summaryOf([...two, restored], [listed(1), listed(2), listed(3)])).toBe('2 of 3, cp-3 rival, split')
})

it('reports each alarm of the current cluster once', () => {
  const full = [1, 2].map((host) => responding(host, { alarms: [{ memberId: '2', alarm: 'NOSPACE' }] }))
  expect(etcdHealthOf(full).alarms).toEqual([{ member: 'cp-2', alarm: 'NOSPACE' }])
  expect(etcdHealthOf([...full, restored]).alarms).toEqual([])
})

it('keeps the alarms of different members and kinds apart', () => {
  const alarms = [
    { memberId: '1', alarm: 'NOSPACE' },
    { memberId: '2', alarm: 'NOSPACE' },
    { memberId: '2', alarm: 'CORRUPT' },
  ]
  expect(activeAlarms([silent(3), responding(1, { alarms }), responding(2, { alarms })])).toEqual(alarms)
})

const unlisting = { members: [] }
const withLearner = { members: [listed(1), listed(2, { isLearner: true })] }

it.each([
  ['all respond', [...two, responding(3)], 'cp-1 leader, cp-2 follower, cp-3 follower', 'cp-1'],
  ['one is silent', [...two, silent(3)], 'cp-1 leader, cp-2 follower, cp-3 unknown (down)', 'cp-1'],
  ['one runs another cluster', [...two, alone(3, {})], 'cp-1 leader, cp-2 follower, cp-3 unknown (down)', 'cp-1'],
  ['the leader was not queried', [responding(2)], 'cp-1 unknown (down), cp-2 follower, cp-3 unknown (down)', 'cp-1'],
  ['the leader is cut off', [responding(1, leaderless), responding(2)], 'cp-1 follower (down), cp-2 follower, cp-3 unknown (down)', 'cp-1'],
  ['none has a leader', [responding(1, { ...pair, ...leaderless })], 'cp-1 follower (down), cp-2 unknown (down)', undefined],
  ['one is a learner', [responding(1, withLearner), responding(2, unlisting)], 'cp-1 leader, cp-2 learner', 'cp-1'],
  ['a host has another name', [{ ...responding(1, pair), node: 'host' }], 'host leader, cp-2 unknown (down)', 'host'],
  [
    'a member responds at an unlisted place',
    [responding(1, pair), { ...responding(2, pair), node: 'moved', url: 'https://moved:2379' }],
    'cp-1 leader, moved follower',
    'cp-1',
  ],
  ['a member responds at the place of another', [responding(2, { ...pair, memberId: '1' })], 'cp-2 leader, cp-2 unknown (down)', 'cp-2'],
  ['one has never started', [responding(1, { members: [listed(1), listed(26, { name: '' })] })], 'cp-1 leader, 1a unknown (down)', 'cp-1'],
  ['none returns the list', [silent(2), responding(1, unlisting)], 'cp-2 unknown (down), cp-1 leader', 'cp-1'],
  ['the leader is in no list', [responding(2, { ...unlisting, leaderId: '26' })], 'cp-2 follower', '1a'],
  ['no host is known', [{ url: 'https://a:2379' }], 'https://a:2379 unknown (down)', undefined],
])('names the members and the leader if %s', (_, reports, roles, leader) => {
  const health = etcdHealthOf(reports)

  expect(health.members.map(({ name, role, healthy }) => `${name} ${role}${healthy ? '' : ' (down)'}`).join(', ')).toBe(roles)
  expect(health.leader).toBe(leader)
})

it.each([
  ['a member responds', [responding(1, { clusterId: '255' })], undefined, 'ff'],
  ['no member responds', [silent(1)], undefined, undefined],
  ['only a replaced cluster responds', [responding(1, {}, fenced)], undefined, undefined],
  ['one member of the selected cluster responds', [responding(1), responding(2), alone(3)], [listed(2), listed(5)], '7'],
  ['no member of the selected cluster responds', [alone(3)], [listed(1)], undefined],
])('reports the ID of the current cluster if %s', (_, reports, selected, clusterId) => {
  expect(etcdHealthOf(reports, selected).clusterId).toBe(clusterId)
})

it('names the member of an alarm by its ID if it is in no list', () => {
  const reports = [responding(1, { alarms: [{ memberId: '26', alarm: 'CORRUPT' }] })]
  expect(etcdHealthOf(reports).alarms).toEqual([{ member: '1a', alarm: 'CORRUPT' }])
})

it('counts the failures that the cluster can still tolerate', () => {
  expect(etcdHealthOf([...two, responding(3)]).quorum).toMatchObject({ needed: 2, margin: 1 })
  expect(etcdHealthOf([responding(1)]).quorum).toMatchObject({ needed: 2, margin: -1 })
})

it.each([
  ['one of its members has a leader', [responding(2, leaderless), responding(1)], true],
  ['it has no leader', [responding(2, leaderless), responding(1, leaderless)], false],
])('describes the replaced side of a split if %s', (_, old, hasLeader) => {
  expect(etcdHealthOf([...old, restored]).split).toMatchObject([
    { clusterId: '8', nodes: ['cp-3'], hasLeader: true, isReplaced: false },
    { clusterId: '7', nodes: ['cp-1', 'cp-2'], hasLeader, isReplaced: true },
  ])
})
