import { expect, it } from 'vitest'
import { FenceState } from './fence-state.js'
import { cluster, urlOf, urlsOf } from './testdata/views.js'

const old = cluster('1', 'ab', { lists: 'abc' })
const successor = cluster('2', 'c', { recovered: { at: 9 } })

const checkAt = (ms) => ({ startMs: ms, endMs: ms, timeOfDayMs: 1_000 + ms })

/** The hosts in `stale` responded long ago. */
function stateOf(endpoints, views, stale = '') {
  const known = { views }
  const at = (url) => known.views.find((view) => view.url === url)
  const responded = (url, withinMs) => at(url) !== undefined && (withinMs === undefined || !stale.split('').map(urlOf).includes(url))
  const state = new FenceState(endpoints.split('').map(urlOf), { at, all: () => known.views, responded }, 8)
  state.evaluate()
  state.choose(checkAt(0))
  const records = () => state.evaluate().records.map(({ url, key, record }) => [new URL(url).hostname, key.split('/')[1], record])
  return { state, known, records }
}

const fence = { clusterId: '1', successorId: '2', endpoint: urlOf('c') }

it.each([
  ['a majority confirms the member list', [...old, ...successor], '', true, [['a', 'replacement', fence]]],
  ['only a minority responds', [old[0], ...successor], '', true, []],
  ['the second member responded long ago', [...old, ...successor], 'b', true, []],
  ['no own member has responded lately', [...old, ...successor], 'ab', true, []],
  ['a member no longer lists the host', [old[0], ...cluster('1', 'b', { lists: 'abd' }), ...successor], '', false, []],
  ['a member that no longer responds never listed it', [old[0], ...cluster('1', 'b', { lists: 'abd' }), ...successor], 'b', true, []],
  [
    'a new cluster has the same ID',
    [...cluster('1', 'ab', { lists: 'abcd' }), ...cluster('1', 'd', { uid: 'other' }), ...successor],
    '',
    true,
    [],
  ],
  [
    "one of the successor's members is on a listed host",
    [...old, ...cluster('2', 'dc', { recovered: { at: 9 } })],
    '',
    true,
    [['a', 'replacement', { ...fence, endpoint: urlOf('d') }]],
  ],
])('if %s, it is fenced and stores that as expected', (_, views, stale, isFenced, expected) => {
  const { state, records } = stateOf('a', views, stale)
  expect([state.replacement !== undefined, records()]).toEqual([isFenced, expected])
})

it('takes a successor among its endpoints for a witness, although no member lists it', () => {
  const views = [...cluster('1', 'ab'), ...cluster('2', 'c', { recovered: { at: 9, replaced: ['1'], voters: 2 } })]
  expect(stateOf('ac', views).records()).toEqual([['a', 'replacement', fence]])
  expect(stateOf('a', views).records()).toEqual([])
})

it('stays fenced after its endpoint has turned into an unusable cluster', () => {
  const { state, known } = stateOf('a', [...old, ...successor])
  known.views = cluster('3', 'a', { uid: null })
  expect(state.evaluate().needsCheck).toBe(true)
  expect([state.clusterId, state.replacement]).toEqual(['1', fence])
})

it('asks for a check only when a fence starts or ends', () => {
  const { state, known } = stateOf('a', old)
  const checks = [old, [...old, ...successor], [...old, ...successor], cluster('1', 'ab', { reinstated: { round: 1, over: ['2'] } })].map(
    (views) => {
      known.views = views
      return state.evaluate().needsCheck
    },
  )
  expect(checks).toEqual([false, true, false, true])
})

it.each([
  ['as many voters as before', 'ade', { voters: 3 }, true],
  ['as many voters as a record of 0.5.0 has former members', 'ade', {}, true],
  ['fewer voters than before', 'ade', { voters: 5 }, false],
  ['fewer voters than former members', 'ad', {}, false],
  ['the mark', 'ade', { wasWhole: true }, false],
  ["only its snapshot's record", 'ade', { of: '7' }, false],
])('marks a recovered cluster with %s as whole, if that is due', (_, hosts, fields, isMarked) => {
  const views = cluster('1', hosts, { recovered: { at: 9, former: 'abc', ...fields } })
  expect(stateOf('a', views).records()).toEqual(isMarked ? [['a', 'recovery', { ...views[0].recovery, wasWhole: true }]] : [])
})

it('counts no learner and no unstarted member toward a whole cluster', () => {
  const [view] = cluster('1', 'ad', { unstarted: 'e', recovered: { at: 9, former: 'abc', voters: 2 } })
  const members = view.members.map((member) => ({ ...member, isLearner: member.name === 'd' }))
  expect(stateOf('a', [{ ...view, members }]).records()).toEqual([])
})

it.each([
  ['a rejected cluster that returns', successor, '', true],
  ['a rejected cluster that responded long ago', successor, 'c', false],
  ['a rejected cluster that has stored it', cluster('2', 'c', { fencedBy: { id: '1', host: 'a', round: 1 } }), '', false],
  ['another cluster with the rejected ID', cluster('2', 'c', { uid: 'other' }), '', false],
  ['a cluster that was not rejected', cluster('3', 'd', { recovered: { at: 9, of: '7' } }), '', false],
  ['a rejected cluster that was chosen again', cluster('2', 'c', { reinstated: { round: 2, over: ['1'] } }), '', false],
])('delivers the fence to %s, if that is due', (_, other, stale, isDelivered) => {
  const chosen = cluster('1', 'ab', { lists: 'abc', reinstated: { round: 1, over: ['2'] } })
  const delivered = stateOf('a', [...chosen, ...other], stale)
    .records()
    .filter(([host]) => host !== 'a')
  expect(delivered).toEqual(isDelivered ? [['c', 'replacement', { clusterId: '2', successorId: '1', endpoint: urlOf('a'), round: 1 }]] : [])
})

it('chooses a successor among its endpoints that has stopped responding, instead of the old cluster', () => {
  expect(stateOf('abc', [...old, ...successor], 'c').state.clusterId).toBe('2')
})

it('leaves a cluster whose known successor is not among its endpoints, for one with the same data', () => {
  expect(stateOf('abd', [...old, ...successor, ...cluster('3', 'd')]).state.clusterId).toBe('3')
})

it('does not take the member list of a new cluster with the same ID for its own', () => {
  const views = [...cluster('1', 'abe', { lists: 'abcde' }), ...cluster('1', 'd', { uid: 'other' }), ...successor]
  expect(stateOf('a', views).records()).toEqual([['a', 'replacement', fence]])
})

it("is fenced by a restore of another cluster's snapshot on a member's host", () => {
  const restored = cluster('2', 'c', { uid: 'other', recovered: { at: 9, former: 'abc' } })
  expect(stateOf('a', [...old, ...restored]).records()).toEqual([['a', 'replacement', fence]])
})

const stored = (records) => records.map(({ url, key, record }) => [new URL(url).hostname, key.split('/')[1], record])
const membership = (hosts, absent = '') => [['a', 'membership', { clusterId: '1', endpoints: urlsOf(hosts), absent: urlsOf(absent) }]]

it.each([
  ['all members respond', cluster('1', 'cba'), '', membership('abc')],
  ['a member is silent', old, '', membership('abc', 'c')],
  ['a member responded only before the check', cluster('1', 'abc', { recorded: {} }), 'c', membership('abc', 'c')],
  ['a member is back', cluster('1', 'abc', { recorded: { absent: 'c' } }), '', membership('abc')],
  ['the cluster has shrunk to one', cluster('1', 'a', { recorded: { hosts: 'ab' } }), '', membership('a')],
  ['all members were restored together', cluster('1', 'abc', { recorded: { of: '7' } }), '', membership('abc')],
  ['the record is current', cluster('1', 'abc', { recorded: {} }), '', []],
  ['only a minority responds', [old[0]], '', []],
  ['its own member is silent', cluster('1', 'abc'), 'a', []],
  ['the cluster has one member', cluster('1', 'a'), '', []],
  ['a copy has one member', cluster('1', 'a', { recorded: { of: '7', hosts: 'bc' } }), '', []],
  ['the cluster is fenced', [...old, ...successor], '', []],
])('if %s, it records the members as expected', (_, views, stale, expected) => {
  expect(stored(stateOf('a', views, stale).state.choose(checkAt(1)))).toEqual(expected)
})

const ofEtcdctl = cluster('2', 'c', { recorded: { of: '1', hosts: 'abc' } })
const yielded = { clusterId: '2', successorId: '1', endpoint: urlOf('a'), hasYielded: true }

it("uses data from etcd's own tools only after the old cluster has had time to notice", () => {
  const { state } = stateOf('c', ofEtcdctl)
  expect([state.targets(), state.choose(checkAt(7)), state.clusterId]).toEqual([urlsOf('cab'), [], undefined])
  const recovery = { clusterId: '2', timeMs: 1_008, replaced: [], formerEndpoints: urlsOf('abc'), voters: 3, isUnconfirmed: true }
  expect([stored(state.choose(checkAt(8))), state.clusterId]).toEqual([[['c', 'recovery', recovery]], '2'])
})

it.each([
  ["data from etcd's own tools", ofEtcdctl],
  ['a test copy', cluster('2', 'c', { recovered: { at: 9, former: 'c' }, recorded: { of: '1', hosts: 'ab' } })],
])('yields before it serves %s, if the old cluster has its quorum', (_, views) => {
  const { state, records } = stateOf('c', [...old, ...views])
  expect([state.replacement, records(), state.choose(checkAt(9))]).toEqual([yielded, [['c', 'replacement', yielded]], []])
})

it.each([
  ['a majority responds', old, '', true],
  ['the majority responded long ago', old, 'b', false],
  ['its own member responded long ago', old, 'a', false],
  [
    'its own cluster is fenced',
    [...cluster('1', 'abe', { lists: 'abcde' }), ...cluster('3', 'd', { recovered: { at: 9, former: 'dabce' } })],
    '',
    false,
  ],
])('if %s, it delivers the fence to a restored member as expected', (_, views, stale, isDelivered) => {
  const delivered = stateOf('a', [...views, ...cluster('2', 'c')], stale)
    .records()
    .filter(([host]) => host === 'c')
  expect(delivered).toEqual(isDelivered ? [['c', 'replacement', yielded]] : [])
})

it('serves again when it learns that its cluster went on without an unconfirmed restore', () => {
  const restored = cluster('2', 'c', { recovered: { at: 9, voters: 3, isUnconfirmed: true } })
  const { state, known } = stateOf('a', [...cluster('1', 'a', { lists: 'abc', recorded: {} }), ...restored])
  expect(state.replacement).toEqual(fence)
  known.views = [...cluster('1', 'ab', { lists: 'abc', recorded: { absent: 'c' } }), ...restored]
  state.evaluate()
  expect(state.replacement).toBeUndefined()
})

it('moves to a restored member among its endpoints once its own cluster is down', () => {
  const views = [...old, ...cluster('2', 'c')]
  const responded = (url) => url === urlOf('c')
  const state = new FenceState(urlsOf('abc'), { at: (url) => views.find((view) => view.url === url), all: () => views, responded }, 8)
  state.evaluate()
  state.choose(checkAt(0))
  expect(state.clusterId).toBe('2')
})
