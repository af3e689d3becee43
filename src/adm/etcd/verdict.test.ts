import { expect, it } from 'vitest'
import { cluster, urlOf } from '../../storage/etcd/fence/testdata/views.js'
import { verdictOf } from './verdict.js'

const reports = (views, leaderId = '9') =>
  views.map((view) => ({ url: view.url, node: new URL(view.url).hostname, lineage: view, status: { ...view, leaderId, alarms: [] } }))
const leaderless = (views) => reports(views, '0')
const at = (hosts, more) => ({ endpoints: hosts.split('').map(urlOf), ...more })
const recovered = { at: 9, former: 'abc', voters: 3 }

it.each([
  [
    'a later copy that only a snapshot names does not replace the cluster',
    reports([...cluster('1', 'a'), ...cluster('2', 'e', { recovered: { at: 9, replaced: ['1'] } })]),
    at('a'),
    'current a; 1',
  ],
  [
    "a cluster with only its snapshot's record has no claim on this host",
    reports([...cluster('1', 'a'), ...cluster('2', 'e', { recovered: { ...recovered, of: '7' } })]),
    at('a', { ownUrl: urlOf('a') }),
    'current a; 1',
  ],
  [
    'a cluster with one member of the stored data is in scope',
    reports(cluster('1', 'b', { lists: 'bd' })),
    at('a', { ownUrl: urlOf('a'), stored: cluster('1', 'a', { lists: 'ab' })[0] }),
    'current b; 1',
  ],
  [
    'a successor on a former host is the current cluster',
    reports([
      ...cluster('1', 'c', { recovered }),
      ...cluster('2', 'a', { recovered: { at: 5, replaced: ['1'] } }),
      ...cluster('3', 'b', { uid: 'other' }),
    ]),
    at('c'),
    'current a; 2 1',
  ],
  [
    'a fenced cluster on a former host is shown',
    reports([...cluster('2', 'c', { recovered }), ...cluster('1', 'ab', { lists: 'abc' })]),
    at('c'),
    'current c; 2 1',
  ],
  [
    'two clusters without leaders are a split',
    leaderless([...cluster('1', 'a', { lists: 'abc' }), ...cluster('2', 'd', { lists: 'def' })]),
    at('ad'),
    'split a; 1 2',
  ],
  [
    'a cluster with the same ID, other data and a leader is a split',
    [...leaderless(cluster('1', 'b', { lists: 'bcd' })), ...reports(cluster('1', 'a', { uid: 'other' }))],
    at('ab'),
    'split a; 1 1',
  ],
  [
    'that is also a split from the side without a leader',
    [
      ...leaderless(cluster('1', 'b', { lists: 'bcd' })),
      ...reports(cluster('1', 'a', { uid: 'other', recovered: { at: 9, former: 'b', voters: 1 } })),
    ],
    at('b', { ownUrl: urlOf('b') }),
    'split b; 1 1',
  ],
])('%s', (_, seen, scope, expected) => {
  const { kind, doubt, cluster: current, clusters } = verdictOf(seen, scope)
  expect(`${doubt ?? kind} ${current?.reports[0].node}; ${clusters.map(({ latest }) => latest.clusterId).join(' ')}`).toBe(expected)
})
