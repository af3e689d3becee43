import { expect, it } from 'vitest'
import { alone, listed, responding } from '../../testdata/etcd-reports.js'
import { etcdClustersOf } from './clusters.js'

const leaderless = { leaderId: '0' }
const listing = (...hosts) => ({ members: hosts.map((host) => listed(host)) })
const unread = (report) => ({ ...report, lineage: undefined })
const pair = [responding(1, listing(1, 2)), responding(2, listing(1, 2))]
const fenced = { kubernetesUid: 'a', replacement: { clusterId: '7', successorId: '6', endpoint: 'https://cp-6:2379' } }
const recovery = { clusterId: '9', timeMs: 1, replaced: [], formerEndpoints: [1, 2, 3].flatMap((host) => listed(host).clientUrls) }
/** A member of a cluster that shares neither hosts nor data with the others. */
const unrelated = (host, more = {}) =>
  responding(host, { clusterId: '8', leaderId: '4', ...listing(4, 5), ...more }, { kubernetesUid: 'b' })

function standingsOf(reports) {
  const describe = (cluster) =>
    `${cluster.reports
      .map(({ node }) => node.slice(3))
      .sort()
      .join('+')} ${cluster.standing}`
  return etcdClustersOf(reports).map(describe).join(', ')
}

it.each([
  [
    'a third member connects two that do not list each other',
    [responding(1, listing(1, 3)), responding(2, listing(2, 3)), responding(3)],
    '1+2+3 rival',
  ],
  [
    'two clusters have the same member IDs',
    [responding(1), responding(2), unread(responding(3, { clusterId: '8' }))],
    '1+2 rival, 3 rival',
  ],
  ['a member was removed while it was cut off', [...pair, responding(3, leaderless)], '1+2 rival, 3 removed'],
  [
    'only one of the remaining members has a leader',
    [pair[0], responding(2, { ...listing(1, 2), ...leaderless }), responding(3, leaderless)],
    '1+2 rival, 3 removed',
  ],
  [
    'the remaining members have no leader either',
    [1, 2].map((host) => responding(host, { ...listing(1, 2), ...leaderless })).concat(responding(3, leaderless)),
    '1+2 rival, 3 rival',
  ],
  ['one of the unlisted members has a leader', [responding(1, listing(1)), responding(2, leaderless), responding(3)], '2+3 rival, 1 rival'],
  ['the data of both sides is unknown', [...pair, responding(3, leaderless)].map(unread), '1+2 rival, 3 rival'],
  [
    'the unlisted member has other data',
    [...pair, responding(3, { ...leaderless, ...listing(3) }, { kubernetesUid: 'b' })],
    '1+2 rival, 3 rival',
  ],
  [
    'a copy on another host has no leader',
    [...pair, responding(4, { clusterId: '8', ...leaderless, ...listing(4) })],
    '1+2 rival, 4 rival',
  ],
  ['the data of the original cluster is unknown', [unread(responding(1)), unread(responding(2)), alone(3)], '1+2 rival, 3 rival'],
  [
    'a member has started empty, and a second host has joined it',
    [responding(1), unrelated(3, listing(3, 4)), unread(unrelated(4, listing(3, 4)))],
    '1 rival, 3+4 stray',
  ],
  ['an empty member has left a replaced cluster', [responding(1, {}, fenced), alone(3, {})], '1 replaced, 3 stray'],
  ["a new cluster has a fenced one's ID", [responding(1, listing(1, 2), fenced), unrelated(4, { clusterId: '7' })], '4 rival, 1 replaced'],
  [
    'a member has missed the fence of its cluster',
    [responding(1, listing(1, 2), fenced), responding(3, leaderless)],
    '1 replaced, 3 replaced',
  ],
  [
    "a recovery has another cluster's data",
    [responding(1), responding(3, { clusterId: '9', ...listing(3) }, { kubernetesUid: 'b', recovery })],
    '3 rival, 1 replaced',
  ],
  ['each cluster lists a host of the other', [responding(1), responding(2), unrelated(3, listing(1, 3))], '1+2 rival, 3 rival'],
  [
    'a stray member runs beside an unrelated cluster',
    [responding(1), responding(2), alone(3, {}), unrelated(4)],
    '1+2 rival, 4 rival, 3 stray',
  ],
  [
    'a removed member runs beside an unrelated cluster',
    [...pair, responding(3, leaderless), unrelated(4)],
    '1+2 rival, 4 rival, 3 removed',
  ],
  ['only the smaller cluster has a leader', [responding(1, leaderless), responding(2, leaderless), unrelated(4)], '4 rival, 1+2 rival'],
  ['one member of the larger cluster has a leader', [responding(1), responding(2, leaderless), unrelated(4)], '1+2 rival, 4 rival'],
  ['more members of one cluster respond', [responding(1), unrelated(4), unrelated(5)], '4+5 rival, 1 rival'],
  ['one cluster lists more members', [responding(1), unrelated(4)], '1 rival, 4 rival'],
])('ranks the clusters if %s', (_, reports, standings) => {
  expect([standingsOf(reports), standingsOf(reports.toReversed())]).toEqual([standings, standings])
})

it.each([
  ['has a leader', { raftTerm: 1 }, leaderless],
  ['has the later term', { raftTerm: 3, raftIndex: 1 }, {}],
  ['has the longer log', { raftIndex: 101 }, {}],
  ['reports its term', {}, { raftTerm: undefined }],
  ['reports its index', {}, { raftIndex: undefined }],
])('takes the status and the member list from the member that %s', (_, later, earlier) => {
  const reports = [responding(1, { ...listing(1, 2), ...earlier }), responding(2, later)]
  const expected = [{ latest: { memberId: '2' }, ...listing(1, 2, 3) }]

  expect(etcdClustersOf(reports)).toMatchObject(expected)
  expect(etcdClustersOf(reports.toReversed())).toMatchObject(expected)
})

it.each([
  ['the latest member returns none', [responding(1, { members: [], raftTerm: 3 }), responding(2)], listing(1, 2, 3)],
  ['no member returns one', [responding(1, { members: [] })], listing()],
])('finds the member list if %s', (_, reports, expected) => {
  expect(etcdClustersOf(reports)).toMatchObject([expected])
})
