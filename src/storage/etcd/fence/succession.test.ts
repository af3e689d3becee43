import { expect, it } from 'vitest'
import { chooseCluster } from './choose-cluster.js'
import type { MemberView } from './member-view.js'
import { replacementOf } from './succession.js'
import { cluster, urlOf } from './testdata/views.js'

const original = cluster('1', 'ab', { lists: 'abc' })
const restoredBefore = cluster('1', 'ab', { lists: 'abc', recovered: { at: 50 } })
const wholeBefore = cluster('1', 'ab', { lists: 'abc', recovered: { at: 50, former: 'ade' } })
const independent = (id, host, at, facts = {}) => cluster(id, host, { recovered: { at, former: 'abc' }, ...facts })
/** A recovered cluster that is whole again on the hosts c, d and e. */
const whole = (hosts, facts = {}) => cluster('2', hosts, { lists: 'cde', recovered: { at: 9, former: 'abc', voters: 3 }, ...facts })
const onRetiredHost = cluster('1', 'a', { recovered: { at: 50, former: 'abc', replaced: ['2'] } })
const restored = cluster('2', 'c', { recovered: { at: 9, former: 'cab' } })
const origin = { of: '1', hosts: 'abc' }
/** A restore with etcd's own tools, before and after its API server has recorded it. */
const unrecorded = (id, host) => cluster(id, host, { recorded: origin })
const unconfirmed = (id, hosts, at = 9) => cluster(id, hosts, { recovered: { at, voters: 3, isUnconfirmed: true } })
const without = (absent) => cluster('1', 'ab', { lists: 'abc', recorded: { absent } })
const successors = (views: MemberView[]) => ['1', '2'].map((id) => replacementOf(id, views)?.successorId)
const withPeerUrl = (views, url) => views.map((view) => ({ ...view, members: view.members.map((each) => ({ ...each, peerUrls: [url] })) }))
/** Gives each member a second URL. */
const withUrls = (views, field) =>
  views.map((view) => ({ ...view, members: view.members.map((each) => ({ ...each, [field]: [...each[field], `https://${each.id}:1`] })) }))

it.each([
  ['a restore', original, cluster('2', 'c', { recovered: { at: 9 } })],
  ["a restore with etcd's own tools, after the old cluster stopped with its host", without(''), unconfirmed('2', 'c')],
  ['such a restore, after the old cluster only lacked another host', without('b'), unconfirmed('2', 'c')],
  ['such a restore that is whole again', without('c'), unconfirmed('2', 'cde')],
  ['such a restore that an operator has chosen', without('c'), cluster('2', 'c', { reinstated: { round: 1, over: ['1'] } })],
  ['a restore that gave up the host of a newer member', cluster('1', 'ad', { lists: 'acd' }), restored],
  [
    'a second recovery, after the first gave up the old hosts',
    original,
    cluster('2', 'c', { recovered: { at: 9, former: 'cde', retired: 'ab' } }),
  ],
  ['a restore that an old host is about to join', original, cluster('2', 'c', { unstarted: 'a', recovered: { at: 9 } })],
  ["a restore of another cluster's snapshot", original, cluster('2', 'c', { uid: 'other', recovered: { at: 9, former: 'abc' } })],
  ['a restore whose member list has an address of the old cluster', original, cluster('2', 'c', { lists: 'ac', recovered: { at: 9 } })],
  ['a second restore with lost data, an older snapshot and a slow clock', restoredBefore, cluster('2', 'c', { recovered: { at: 9 } })],
  [
    'a recovery with a slow clock that knew the first',
    cluster('1', 'c', { recovered: { at: 50 } }),
    cluster('2', 'a', { recovered: { at: 9, replaced: ['1'] } }),
  ],
  ['the later of two independent recoveries', independent('1', 'c', 9), independent('2', 'a', 50)],
  ['one of two simultaneous recoveries', independent('1', 'c', 9), independent('2', 'a', 9)],
  [
    'a cluster whose fenced predecessor has a later time',
    independent('1', 'c', 50, { fencedBy: { id: '2', host: 'a' } }),
    independent('2', 'a', 9),
  ],
  ['a restore of fenced data', original, cluster('2', 'c', { recovered: { at: 9 }, fencedBy: { id: '7', host: 'd', of: '1' } })],
  [
    'a restore with a record but no member list',
    cluster('1', 'ab', { lists: '' }),
    cluster('2', 'c', { lists: '', recovered: { at: 9, replaced: ['1'] } }),
  ],
  [
    'a restore of which one member has not loaded the data',
    original,
    [...cluster('2', 'c', { lists: 'cd', uid: null }), ...cluster('2', 'd', { lists: 'cd', recovered: { at: 9 } })],
  ],
  ['a cluster that is whole without the host of a later restore', onRetiredHost, whole('cd')],
  [
    'a cluster that an operator chose over its successor',
    cluster('1', 'c', { recovered: { at: 9, replaced: ['2'] } }),
    cluster('2', 'ab', { lists: 'abc', fencedBy: { id: '1', host: 'c' }, reinstated: { round: 1, over: ['1'] } }),
  ],
  [
    'the later of two choices',
    cluster('1', 'a', { reinstated: { round: 2, over: ['2'] } }),
    [...cluster('2', 'c', { reinstated: { round: 1, over: ['1'] } }), ...cluster('2', 'd', { reinstated: { round: 3, over: ['1'] } })],
  ],
  [
    'one of two simultaneous choices',
    cluster('1', 'a', { reinstated: { round: 1, over: ['2'] } }),
    cluster('2', 'c', { reinstated: { round: 1, over: ['1'] } }),
  ],
  [
    'a restore after a choice among other clusters',
    cluster('1', 'ab', { lists: 'abc', reinstated: { round: 1, over: ['7'] } }),
    cluster('2', 'c', { recovered: { at: 9 } }),
  ],
  [
    "a restore whose snapshot has another cluster's choice",
    cluster('1', 'ab', { lists: 'abc', reinstated: { round: 1, over: ['2'], of: '7' } }),
    cluster('2', 'c', { recovered: { at: 9 } }),
  ],
  [
    'a whole cluster, although only one host of the later restore was its member',
    cluster('1', 'af', { recovered: { at: 50, former: 'abc', voters: 3 } }),
    whole('cd'),
  ],
  [
    'a whole cluster, although one of its members has not heard of that yet',
    onRetiredHost,
    [...whole('cd', { lists: 'cd', recovered: { at: 9, former: 'abc', voters: 3, wasWhole: true } }), ...whole('e', { lists: 'ce' })],
  ],
  [
    'a recovery with a slow clock and the same members, which knew the first',
    cluster('1', 'a', { lists: 'abc', recovered: { at: 50 } }),
    cluster('2', 'c', { lists: 'abc', recovered: { at: 9, replaced: ['1'] } }),
  ],
  ['an unreachable successor', cluster('1', 'ab', { fencedBy: { id: '2', host: 'c' } }), []],
])('lets %s replace the old cluster, and never the reverse', (_, old, next) => {
  expect(successors([...old, ...next])).toEqual(['2', undefined])
})

it.each([
  ['an unrelated cluster with the same CA', original, cluster('2', 'c', { uid: 'other', recovered: { at: 9, former: 'cde' } })],
  ['a member that lost its data and started empty', original, cluster('2', 'c', { uid: null })],
  ['another empty cluster', cluster('1', 'ab', { lists: 'abc', uid: null }), cluster('2', 'c', { uid: null })],
  ['a copy that was restored on another host', original, cluster('2', 'd', { recovered: { at: 9, former: 'abc' } })],
  ['a restored member and a minority', [original[0]], cluster('2', 'c')],
  ["a restore with etcd's own tools and a minority that went on without it", [without('c')[0]], unconfirmed('2', 'c')],
  ["a restore with etcd's own tools and a cluster that has removed its host", cluster('1', 'ab'), unrecorded('2', 'c')],
  ['a restored member that only a lagging member lists', [original[0], ...cluster('1', 'b', { lists: 'ab' })], cluster('2', 'c')],
  ['a copy whose quorum needs no host of the cluster', original, cluster('2', 'cde', { recovered: { at: 9, former: 'd' } })],
  ['a cluster that also lists its hosts', original, cluster('2', 'c', { lists: 'abc' })],
  ['a copy on another host that has no record', original, cluster('2', 'd')],
  [
    'an empty cluster at another address',
    cluster('1', 'ab', { lists: 'abc', uid: null }),
    cluster('2', 'c', { uid: null, recovered: { at: 9, former: 'c' } }),
  ],
  ['a later recovery without a member list', restoredBefore, cluster('2', 'd', { lists: '', recovered: { at: 99 } })],
  ['an earlier recovery without a member list', restoredBefore, cluster('2', 'd', { lists: '', recovered: { at: 9 } })],
  [
    "a restore with etcd's own tools on a former member's host",
    independent('1', 'c', 9),
    cluster('2', 'a', { recovered: { at: 9, of: '1' } }),
  ],
  ['a later recovery that has never heard of its host', independent('1', 'd', 9), independent('2', 'a', 50)],
  ['a copy on a retired host', cluster('1', 'a', { recovered: { at: 50, former: 'a', replaced: ['2'] } }), whole('cd')],
  [
    'two recoveries that each claim to know the other',
    ...['1', '2'].map((id) => independent(id, 'ac'[id - 1], 9, { recovered: { at: id, replaced: ['1', '2'] } })),
  ],
])('fences neither side for %s', (_, one, other) => {
  expect(successors([...one, ...other])).toEqual([undefined, undefined])
})

it.each([
  ["a restore with etcd's own tools", original, unrecorded('2', 'c')],
  ['such a restore of a snapshot without records', original, cluster('2', 'c')],
  ['such a restore with the default peer URL', original, withPeerUrl(cluster('2', 'c'), 'http://localhost:2380')],
  ["such a restore with its snapshot's recovery record", wholeBefore, cluster('2', 'c', { recovered: { at: 50, of: '1' } })],
  ['such a restore behind a partition', without('c'), unconfirmed('2', 'c')],
  ['such a restore that has got one more member', without('c'), unconfirmed('2', 'cd')],
  ['such a restore, if the old cluster has no record of its members', original, unconfirmed('2', 'c')],
  ['such a restore, if one member has the newer record', [without('')[0], without('c')[1]], unconfirmed('2', 'c')],
  ['the later of two such restores', unconfirmed('1', 'a', 9), unconfirmed('2', 'c', 50)],
  ['the one of two such restores that does not serve yet', unconfirmed('1', 'a', 50), unrecorded('2', 'c')],
  ['one of two simultaneous restores', ...['1', '2'].map((id) => cluster(id, 'ac'[id - 1], { recorded: { ...origin, of: '7' } }))],
  ['a returning test copy', original, cluster('2', 'c', { recovered: { at: 9, former: 'c' } })],
  ['a returning copy of a recovered cluster', original, cluster('2', 'c', { recovered: { at: 99, former: 'c', replaced: ['1'] } })],
  ['a restore that did not know of a majority', cluster('1', 'de', { lists: 'cde' }), restored],
  ['a restore that named too few hosts', cluster('1', 'def', { lists: 'acdef' }), restored],
  [
    'a recovery from data that is older than the return of two hosts',
    original,
    cluster('2', 'c', { recovered: { at: 9, former: 'cde', retired: 'ab', replaced: ['1'] } }),
  ],
])('lets %s yield to the cluster that has its quorum', (_, kept, other) => {
  const views = [...kept, ...other]
  expect([replacementOf('1', views), replacementOf('2', views)]).toMatchObject([undefined, { successorId: '1', hasYielded: true }])
})

it('lets no restore yield to a fenced cluster', () => {
  const fenced = cluster('1', 'ab', { lists: 'abc', fencedBy: { id: '3', host: 'd' } })
  expect(replacementOf('2', [...fenced, ...cluster('2', 'c')])).toBeUndefined()
})

it.each([
  ['only a minority responds', whole('c')],
  ['it has never had that host', whole('cd', { recovered: { at: 9, former: 'bc', voters: 3 } })],
])('lets no restore replace a recovered cluster whose quorum it did not give up, even if %s', (_, views) => {
  expect(replacementOf('2', [...onRetiredHost, ...views])).toBeUndefined()
})

it.each([
  ['it is not whole yet', whole('cd', { lists: 'cd' })],
  ['the host has rejoined', whole('cd', { lists: 'acd' })],
  ['it has stored that fence', whole('cd', { fencedBy: { id: '1', host: 'a' } })],
])('lets a restore replace a recovered cluster if %s', (_, views) => {
  expect(successors([...onRetiredHost, ...views])).toEqual([undefined, '1'])
})

it('gives a replacement the highest round of both sides, so that only a later choice lifts it', () => {
  const chosen = (id, hosts, round, lists) => cluster(id, hosts, { lists, recovered: { at: id }, reinstated: { round, over: ['7'] } })
  expect(replacementOf('1', [...chosen('1', 'ab', 3, 'abc'), ...chosen('2', 'c', 2)]).round).toBe(3)
  expect(replacementOf('1', [...chosen('1', 'ab', 3, 'abc'), ...chosen('2', 'c', 4)]).round).toBe(4)
  expect(replacementOf('1', [...original, ...restored])).not.toHaveProperty('round')
})

it.each([
  [undefined, 1, undefined],
  [1, 1, '2'],
  [1, 2, undefined],
])('after a fence of round %s and a choice of round %s, the successor is %s', (round, chosen, successor) => {
  const views = cluster('1', 'ab', { fencedBy: { id: '2', host: 'c', round }, reinstated: { round: chosen, over: ['7'] } })
  expect(replacementOf('1', views)?.successorId).toBe(successor)
})

it('follows no successor to a cluster that the operator has rejected', () => {
  const chosen = cluster('1', 'ab', { lists: 'abc', reinstated: { round: 1, over: ['3'] } })
  expect(replacementOf('1', [...chosen, ...cluster('2', 'c', { recovered: { at: 9 }, fencedBy: { id: '3', host: 'd' } })])).toBeUndefined()
})

it('lets a stored fence keep a recovery from replacing its successor', () => {
  const rejected = cluster('2', 'c', { recovered: { at: 9 }, fencedBy: { id: '1', host: 'a' } })
  expect(replacementOf('1', original, rejected)).toBeUndefined()
})

it('never names a cluster as its own successor', () => {
  const descendant = cluster('2', 'c', { recovered: { at: 9, replaced: ['1'] }, fencedBy: { id: '1', host: 'a' } })
  expect(successors([...original, ...descendant])).toEqual([undefined, '1'])
})

it('names the last of several successors', () => {
  const second = cluster('2', 'c', { recovered: { at: 9 }, fencedBy: { id: '3', host: 'd' } })
  expect(replacementOf('1', [...original, ...second])).toEqual({ clusterId: '1', successorId: '3', endpoint: urlOf('d') })
})

it('never lets a fenced recovery replace its successor or another recovery', () => {
  const fencedBy = (id: string) => independent('2', 'c', 99, { fencedBy: { id, host: 'd' } })
  expect(replacementOf('1', [...original, ...fencedBy('1')])).toBeUndefined()
  expect(replacementOf('1', [...cluster('1', 'a', { recovered: { at: 9 } }), ...fencedBy('3')])).toBeUndefined()
})

it.each([
  [['unix:///etcd', 'https://c.example.com:2379'], 'https://c.example.com:2379'],
  [['unix:///etcd'], urlOf('c')],
])('a successor with the client URLs %j is reached at %s', (clientUrls, endpoint) => {
  const [view] = cluster('2', 'c', { lists: 'dc', recovered: { at: 9, replaced: ['1'] } })
  const members = view.members.map((member) => (member.name === 'c' ? { ...member, clientUrls } : member))
  expect(replacementOf('1', [...original, { ...view, members }])?.endpoint).toBe(endpoint)
})

it('orders two recoveries by their times before their IDs', () => {
  expect(successors([...independent('1', 'c', 50), ...independent('2', 'a', 9)])).toEqual([undefined, '1'])
})

it.each([
  ['only one member of the old cluster is known to the record', cluster('2', 'c', { uid: 'other', recovered: { at: 9, former: 'ca' } })],
  ['only one of its peer URLs is listed', withUrls(restored, 'peerUrls')],
])('finds the successor if %s', (_, next) => {
  expect(successors([...withUrls(original, 'clientUrls'), ...next])).toEqual(['2', undefined])
})

it('takes only a witness as proof', () => {
  expect(replacementOf('1', [...original, ...restored], original)).toBeUndefined()
})

it.each([
  ['the successor, although it is the minority', [...original, ...restored], '', '2'],
  ['the successor, although it is down', [...original, ...restored], 'c', '2'],
  ['its cluster during an outage', [...original, ...cluster('2', 'c', { uid: 'other' })], 'ab', '1'],
  [
    'the named successor before a larger copy',
    [...cluster('1', 'a', { fencedBy: { id: '2', host: 'c' } }), ...cluster('3', 'de'), ...cluster('2', 'c')],
    '',
    '2',
  ],
  [
    "one of two fenced clusters' successors, although it has other data",
    [
      ...cluster('1', 'a', { fencedBy: { id: '2', host: 'c' } }),
      ...cluster('4', 'b', { fencedBy: { id: '5', host: 'e' } }),
      ...cluster('2', 'c', { uid: 'other' }),
    ],
    '',
    '2',
  ],
  [
    'a cluster with the data of one of two fenced clusters',
    [
      ...cluster('1', 'a', { fencedBy: { id: '3', host: 'd' } }),
      ...cluster('4', 'b', { uid: 'other', fencedBy: { id: '5', host: 'e' } }),
      ...cluster('2', 'c'),
    ],
    '',
    '2',
  ],
  ['its cluster among three equals', [...cluster('2', 'a'), ...cluster('3', 'c'), ...cluster('1', 'b'), ...cluster('4', 'd')], '', '1'],
  ['the cluster with objects', [...cluster('1', 'ab', { uid: null }), ...cluster('2', 'c')], '', '2'],
  ['its cluster among equals', [...cluster('2', 'a'), ...cluster('1', 'b')], '', '1'],
  ['its cluster among equals in any order', [...cluster('1', 'a'), ...cluster('2', 'b')], '', '1'],
  ['the cluster with objects in any order', [...cluster('2', 'c'), ...cluster('1', 'ab', { uid: null })], '', '2'],
  ['the larger cluster', [...cluster('1', 'a'), ...cluster('2', 'bc')], '', '2'],
  ['its cluster while it responds, despite a restore without a record', [...original, ...cluster('2', 'c')], '', '1'],
  ['its cluster while that restore is down too', [...original, ...cluster('2', 'c')], 'abc', '1'],
  [
    'the restore, although an unrelated cluster responds too',
    [...original, ...cluster('2', 'c'), ...cluster('3', 'd', { uid: null })],
    'ab',
    '2',
  ],
  [
    'the named successor, although it has other data',
    [...cluster('1', 'a', { fencedBy: { id: '2', host: 'c' } }), ...cluster('2', 'c', { uid: 'other' })],
    '',
    '2',
  ],
  [
    'a cluster with the same data as the fenced one',
    [...cluster('1', 'a', { fencedBy: { id: '3', host: 'd' } }), ...cluster('2', 'c')],
    '',
    '2',
  ],
  [
    'the successor of one of two fenced clusters',
    [
      ...cluster('1', 'a', { fencedBy: { id: '2', host: 'c' } }),
      ...cluster('4', 'b', { uid: 'other', fencedBy: { id: '5', host: 'e' } }),
      ...cluster('2', 'c'),
    ],
    '',
    '2',
  ],
  ['a restore without a record, once its cluster is down', [...original, ...cluster('2', 'c')], 'ab', '2'],
  [
    'nothing if only an unrelated cluster is left',
    [...cluster('1', 'a', { fencedBy: { id: '3', host: 'd' } }), ...cluster('2', 'c', { uid: null })],
    '',
    undefined,
  ],
])('an API server of cluster 1 chooses %s', (_, views, down, expected) => {
  const silent = down.split('').map(urlOf)
  const endpoints = views.map((view) => {
    const replacement = replacementOf(view.clusterId, views)
    return { view, responds: !silent.includes(view.url), replacement: replacement?.hasYielded && down ? undefined : replacement }
  })
  expect(chooseCluster(endpoints, '1')).toBe(expected)
})
