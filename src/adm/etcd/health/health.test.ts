import { expect, it } from 'vitest'
import { alone, listed, responding, silent } from '../../testdata/etcd-reports.js'
import { etcdHealthOf } from './health.js'
import type { EtcdReport } from './report.js'

function summaryOf(...args: Parameters<typeof etcdHealthOf>): string {
  const { quorum, outsiders, split } = etcdHealthOf(...args)
  const others = outsiders.map(({ report, standing = 'unlisted' }) => `${report.node} ${standing}`).sort()
  return [`${quorum.healthy} of ${quorum.voters}`, ...others, ...(split.length > 0 ? ['split'] : [])].join(', ')
}

const two = [responding(1), responding(2)]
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
  ['the old majority has returned', [...two, alone(3)], '1 of 1, cp-1 replaced, cp-2 replaced, split'],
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
  expect(summaryOf([...two, alone(3)], [listed(1), listed(2), listed(3)])).toBe('2 of 3, cp-3 rival, split')
})

it('reports each alarm of the current cluster once', () => {
  const full = [1, 2].map((host) => responding(host, { alarms: [{ memberId: '2', alarm: 'NOSPACE' }] }))
  expect(etcdHealthOf(full).alarms).toEqual([{ member: 'cp-2', alarm: 'NOSPACE' }])
  expect(etcdHealthOf([...full, alone(3)]).alarms).toEqual([])
})
