import { expect, test } from 'vitest'
import { controlPlaneLabel } from '../api/well-known.js'
import type { FailedNode } from '../copy/copy.js'
import { withFailedNodes } from './failed-nodes.js'
import { apart, app, exportOf, node, play } from './testdata/clusters.js'

const off = (name: string): FailedNode[] => [{ name, failure: 'off' }]

test.each([
  ['nodes', []],
  ['pods', ['kube-apiserver', 'etcd']],
])('a control plane that is visible as %s loses its quorum if another node is already off', async (_, components) => {
  const names = ['a1', 'b1', 'c1']
  const copy = await exportOf([
    ...names.map((name) => node(name, { [controlPlaneLabel]: '' })),
    ...components.flatMap((each) =>
      names.map((nodeName) => app(`${each}-${nodeName}`, { kind: 'Pod', namespace: 'kube-system', nodeName })),
    ),
  ])
  const outcomeWith = async (failedNodes: FailedNode[]) => (await play({ ...copy, failedNodes }, { lose: ['zone=a'] })).controlPlane.outcome
  expect([await outcomeWith([]), await outcomeWith(off('c1'))]).toEqual(['degraded', 'down'])
})

test('a replica on a failed node keeps no workload available', async () => {
  const copy = await exportOf([node('a1'), node('b1'), app('web', { replicas: 2, ...apart('web') })])
  const outcomeWith = async (failedNodes: FailedNode[]) => (await play({ ...copy, failedNodes }, { lose: ['node=a1'] })).of.web?.outcome
  expect([await outcomeWith([]), await outcomeWith(off('b1'))]).toEqual(['degraded', 'down'])
})

test('the assumptions name only the failed nodes that the source reports as Ready', async () => {
  const copy = await exportOf([node('a1'), node('b1')])
  const marked = withFailedNodes({ ...copy, failedNodes: [...off('local-cp-1'), { name: 'b1', failure: 'silent' }] })
  expect(marked.assumptions).toEqual(['Ready nodes that have stopped renewing their Leases count as failed: b1.'])
  expect(withFailedNodes(marked)).toBe(marked)
})
