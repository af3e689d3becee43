import { join } from 'node:path'
import { expect, it } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { historyOf, isSameHistory, mergeHistories, readStoredView, withRecordedMembers } from './history.js'
import { storedDatabase } from './testdata/databases.js'
import { cluster, urlOf } from './testdata/views.js'

const urls = (hosts) => hosts.split('').map(urlOf)
const recovered = { at: 9, replaced: ['7'], former: 'abe', voters: 3 }

it.each([
  ['an original cluster', { lists: 'abc', unstarted: 'd' }, [], 'abc', 3],
  ['a recovered cluster that waits for members', { recovered }, ['1', '7'], 'aabe', 3],
  ['a recovered cluster that is whole', { lists: 'abcd', recovered }, ['1', '7'], 'abcd', 4, 'abe'],
  ['a recovered cluster that has shrunk again', { recovered: { ...recovered, wasWhole: true } }, ['1', '7'], 'a', 1, 'abe'],
  ['a fenced cluster', { fencedBy: { id: '2', host: 'c' } }, ['2'], 'ac', 1],
  ['a reinstated cluster', { reinstated: { round: 1, over: ['2', '3'] } }, ['2', '3'], 'a', 1],
])('takes the history of %s', (_, facts, replaced, hosts, voters, retired) => {
  expect(historyOf(cluster('1', 'a', facts)[0])).toEqual({
    replaced,
    formerEndpoints: urls(hosts),
    retiredEndpoints: retired && urls(retired),
    voters,
  })
})

it.each([
  ['has yielded to the cluster of its data', '2', true, 'abcde', 5],
  ['has yielded to another cluster', '3', true, 'ac', 1],
  ['was replaced', '2', undefined, 'ac', 1],
])('takes the former members of a restored member that %s', (_, successorId, hasYielded, hosts, voters) => {
  const [view] = cluster('1', 'a')
  const replacement = { clusterId: '1', successorId, endpoint: urlOf('c'), hasYielded }
  const history = historyOf({ ...view, replacement, membership: { clusterId: '2', endpoints: urls('abcde'), absent: [] } })
  expect([[...new Set(history.formerEndpoints)].toSorted(), history.voters]).toEqual([urls(hosts), voters])
})

it('keeps no URL that is unsafe to print in a command', () => {
  expect(historyOf({ members: [{ clientUrls: ['https://a:2379/;x', urlOf('a')] }] }).formerEndpoints).toEqual(urls('a'))
})

it('merges histories without repetitions, and keeps the largest size', () => {
  const [first, second] = [
    { replaced: ['1'], formerEndpoints: urls('ab'), voters: 2 },
    { replaced: ['2', '1'], formerEndpoints: urls('ca'), voters: 5 },
  ]
  const merged = mergeHistories([first, second])
  expect(merged).toEqual({ replaced: ['1', '2'], formerEndpoints: urls('abc'), voters: 5 })
  const others = [mergeHistories([second, first]), { ...merged, replaced: ['1'] }, { ...merged, formerEndpoints: urls('ab') }]
  expect(others.map((other) => isSameHistory(merged, other))).toEqual([true, false, false])
})

it('keeps the hosts that earlier recoveries gave up, unless they are members again', () => {
  const own = historyOf(cluster('1', 'a', { recovered: { at: 9, former: 'ab', retired: 'de' } })[0])
  const merged = mergeHistories([own, { replaced: [], formerEndpoints: urls('d'), voters: 1 }])
  expect([merged.formerEndpoints, merged.retiredEndpoints]).toEqual([urls('abd'), urls('e')])
})

it.each([
  ['a survivor', { recorded: { hosts: 'abc' } }, 'abc'],
  ['a survivor of a recovered cluster', { recorded: { hosts: 'abc' }, recovered: { at: 9 } }, 'abc'],
  ['a copy with the record of its origin', { recorded: { hosts: 'abc', of: '7' }, recovered: { at: 9 } }, 'a'],
  ['a member that the record lacks', { recorded: { hosts: 'bc' } }, 'a'],
  ['a cluster of several', { lists: 'ab', recorded: { hosts: 'abc' } }, 'ab'],
  ['a member without a record', {}, 'a'],
])('the snapshot of %s has its recorded members', (_, facts, names) => {
  expect(withRecordedMembers(cluster('1', 'a', facts)[0]).members.map(({ name }) => name)).toEqual(names.split(''))
})

it('reads the members, the UID and the last version of each record from a database', () => {
  const dir = scratchDirectory({ db: storedDatabase('joining') })
  expect(readStoredView(join(dir, 'db'))).toEqual({
    members: expect.arrayContaining([
      {
        id: expect.stringMatching(/^\d{15,20}$/),
        name: 'a',
        peerUrls: ['http://127.0.0.1:42380'],
        clientUrls: [urlOf('a')],
        isLearner: false,
      },
      { id: expect.any(String), name: '', peerUrls: ['https://b:2380'], clientUrls: [], isLearner: true },
    ]),
    kubernetesUid: '11111111-2222-3333-4444-555555555555',
    replacement: { clusterId: '1', successorId: '3', endpoint: urlOf('c') },
  })
})

it.each(['missing', 'damaged'])('reads nothing from a %s database', (name) => {
  expect(readStoredView(join(scratchDirectory({ damaged: Buffer.alloc(8192) }), name))).toEqual({ members: [] })
})
