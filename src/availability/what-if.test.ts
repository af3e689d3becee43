import { expect, it } from 'vitest'
import { selectorOfLabels } from '../api/selectors/label.js'
import { marginText } from './margin-text.js'
import { type ToleranceInput, toleranceOf } from './tolerance.js'
import { effectsOfLoss, type PlacedPod } from './what-if.js'

const replicas = (prefix: string, total: number, healthy = total) =>
  Array.from({ length: total }, (_, at) => ({ name: `${prefix}-${at + 1}`, isHealthy: at < healthy }))
const stacked = (total: number, healthy = total): ToleranceInput => ({
  apiServers: replicas('cp', total, healthy),
  storeKind: 'stacked',
  storeMembers: replicas('cp', total, healthy),
})

it.each<[ToleranceInput, string]>([
  [stacked(5), 'The cluster tolerates 2 more control plane node failures.'],
  [stacked(3, 2), 'The cluster tolerates no more control plane node failures: etcd has 2 of 3 members healthy and 2 needed.'],
  [{ ...stacked(3), apiServers: replicas('cp', 3, 1) }, 'no more control plane node failures: only one API server is ready.'],
  [stacked(3, 1), 'The control plane is down: etcd has lost quorum, with 1 of 3 members healthy and 2 needed.'],
  [
    { ...stacked(3), storeKind: 'external', storeMembers: replicas('etcd', 3) },
    '2 more control plane node failures and 1 more etcd member failure.',
  ],
  [{ ...stacked(3), storeKind: 'external', storeMembers: [] }, 'but the margin of etcd is not visible.'],
  [{ ...stacked(1), storeKind: 'embedded' }, 'no more control plane node failures, and no failure of the embedded store.'],
  [{ ...stacked(3, 0), storeKind: 'embedded', storeMembers: replicas('store', 1, 0) }, 'the embedded store is not running.'],
])('states the margin in one sentence: %#', (input, sentence) => {
  expect(marginText(toleranceOf(input), input.storeKind)).toContain(sentence)
})

it('predicts what the loss of several nodes does to quorum, leaders, Services and budgets', () => {
  const pod = (node: string, change: Partial<PlacedPod> = {}): PlacedPod => ({
    namespace: 'shop',
    node,
    labels: { app: 'web' },
    isReady: true,
    fate: 'moves',
    ...change,
  })
  const effects = effectsOfLoss(new Set(['cp-1', 'cp-2', 'a']), {
    controlPlane: stacked(3),
    failed: new Set(),
    leaders: [
      { name: 'etcd', node: 'cp-3' },
      { name: 'kube-scheduler', node: 'cp-2' },
    ],
    pods: [
      pod('a'),
      pod('b'),
      pod('a', { isReady: false }),
      pod('a', { namespace: 'other', fate: 'lost' }),
      pod('a', { labels: {}, fate: 'waits' }),
    ],
    services: [
      { name: 'shop/web', endpoints: ['a', 'b'] },
      { name: 'shop/db', endpoints: ['a'] },
      { name: 'shop/external', endpoints: [''] },
      { name: 'shop/empty', endpoints: [] },
    ],
    budgets: [{ namespace: 'shop', name: 'web', selector: selectorOfLabels({ app: 'web' }), healthy: 2, needed: 2 }],
  })
  expect(effects).toEqual({
    tolerance: expect.objectContaining({ store: { healthy: 1, total: 3, needed: 2, tolerated: 0 } }),
    leaders: [{ name: 'kube-scheduler', node: 'cp-2' }],
    pods: { moves: 2, waits: 1, stays: 0, lost: 1 },
    services: [
      { name: 'shop/db', before: 1, after: 0, needed: 1 },
      { name: 'shop/web', before: 2, after: 1, needed: 1 },
    ],
    budgets: [{ name: 'shop/web', before: 2, after: 1, needed: 2 }],
  })
})

it('does not count on the pods of a node that has already failed', () => {
  const nodes = ['a', 'b', 'c']
  const { services, budgets, pods } = effectsOfLoss(new Set(['a']), {
    controlPlane: undefined,
    failed: new Set(['b']),
    leaders: [],
    pods: nodes.map((node) => ({ namespace: 'shop', node, labels: {}, isReady: true, fate: 'moves' })),
    services: [
      { name: 'shop/web', endpoints: nodes },
      { name: 'shop/db', endpoints: ['b', 'c'] },
    ],
    budgets: [{ namespace: 'shop', name: 'web', selector: selectorOfLabels({}), healthy: 3, needed: 2 }],
  })
  expect(services).toEqual([{ name: 'shop/web', before: 2, after: 1, needed: 1 }])
  expect(budgets).toEqual([{ name: 'shop/web', before: 2, after: 1, needed: 2 }])
  expect(pods.moves).toBe(1)
})
