import { expect, it } from 'vitest'
import { isUnconfirmed, mayReplace, mustYield } from './consent.js'
import { cluster } from './testdata/views.js'

const original = cluster('1', 'ab', { lists: 'abc', recorded: {} })
const ofEtcdctl = { at: 9, voters: 3, isUnconfirmed: true }
const unconfirmed = (hosts, facts = {}) => cluster('2', hosts, { recovered: ofEtcdctl, ...facts })
const recovered = (former, hosts = 'c') => cluster('2', hosts, { recovered: { at: 9, former } })

it.each([
  [
    'a member of the old cluster has not heard of a new host',
    recovered('abc'),
    [original[0], ...cluster('1', 'd', { lists: 'cde' })],
    true,
  ],
  ['a copy runs on a host of a cluster of two', recovered('c'), cluster('1', 'a', { lists: 'ac' }), false],
  ['a recovery runs there', recovered('ac'), cluster('1', 'a', { lists: 'ac' }), true],
  ['an unconfirmed restore has grown on a new host', unconfirmed('cd'), original, true],
])('if %s, the restore may replace it as expected', (_, next, old, expected) => {
  expect(mayReplace(next, old)).toBe(expected)
})

it.each([
  ['is restored by etcdctl', unconfirmed('c'), true],
  ['was chosen with unfence', unconfirmed('c', { reinstated: { round: 1, over: ['1'] } }), false],
  ['is whole by one member list', [...unconfirmed('c'), ...unconfirmed('d', { lists: 'cde' })], false],
  ['was whole by one record', [...unconfirmed('c'), ...cluster('2', 'd', { recovered: { ...ofEtcdctl, wasWhole: true } })], false],
  ['is recovered', recovered('abc'), false],
])('a cluster that %s is unconfirmed as expected', (_, views, expected) => {
  expect(isUnconfirmed(views)).toBe(expected)
})

it.each([
  ['one member has removed its host', unconfirmed('c'), [original[0], ...cluster('1', 'b', { lists: 'ab' })], false],
  ['one of its own members knows of a quorum elsewhere', [...recovered('c'), ...cluster('2', 'd', { lists: 'cde' })], original, false],
  [
    'the other is an unconfirmed restore that lists its host',
    recovered('d', 'd'),
    cluster('1', 'ab', { lists: 'abd', recovered: { ...ofEtcdctl, voters: 5 } }),
    true,
  ],
  [
    'the other must yield itself',
    cluster('2', 'd', { recovered: { at: 9, former: 'ad' } }),
    cluster('1', 'ab', { lists: 'abd', recovered: { ...ofEtcdctl, voters: 5 } }),
    false,
  ],
])('if %s, a restore yields as expected', (_, restored, other, expected) => {
  expect(mustYield(restored, other)).toBe(expected)
})

it('orders two unconfirmed restores by their times before their IDs', () => {
  const [later, earlier] = [cluster('1', 'a', { recovered: { ...ofEtcdctl, at: 50 } }), unconfirmed('c')]
  expect([mustYield(later, earlier), mustYield(earlier, later)]).toEqual([true, false])
})
