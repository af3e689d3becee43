/** The expected values were recorded from kube-apiserver v1.38.0. */
import { expect, it } from 'vitest'
import { parseShardSelector, shardHash } from './shard.js'
import invalidSelectors from './testdata/invalid-shard-selectors.json' with { type: 'json' }

it('puts a namespace into the same half as Kubernetes does', () => {
  const half = parseShardSelector("shardRange(object.metadata.namespace, '0x0000000000000000', '0x8000000000000000')")
  const lower = ['rec-gates-off-527046', 'rec-invalid-selectors-526844', 'rec-lists-521984', 'rec-watches-523257']
  const upper = ['rec-delete-collection-526630', 'rec-hash-of-no-namespace-523004']
  expect([...lower, ...upper].filter((name) => half.includes(shardHash(name)))).toEqual(lower)
  expect(shardHash('')).toBe(0xcbf29ce484222325n)
})

it('includes the start of each range, but not its end', () => {
  const { includes } = parseShardSelector(
    '(shardRange(object.metadata.uid,"0x0000000000000001","0x0000000000000003"))||shardRange(object.metadata.uid,"0xffffffffffffffff","0x10000000000000000")',
  )
  expect([0n, 1n, 2n, 3n, 2n ** 64n - 1n].map(includes)).toEqual([false, true, true, false, true])
})

it.each(invalidSelectors)('rejects %s', (selector, message) => expect(() => parseShardSelector(selector)).toThrow(message))
