import { expect, it } from 'vitest'
import type { Node, Taint } from '../api/types/core-v1.js'
import { notReadyTaint } from '../api/well-known.js'
import { testNodesOf } from './test-nodes.js'

const readyNode = (taint: Taint): Node => ({
  metadata: { name: 'a' },
  spec: { taints: [taint] },
  status: { conditions: [{ type: 'Ready', status: 'True' }] },
})

it('uses a node that has just become Ready, and still has the taint that all pods tolerate', () => {
  expect(testNodesOf([readyNode({ key: notReadyTaint, effect: 'NoExecute' })]).nodes).toHaveLength(1)
  expect(testNodesOf([readyNode({ key: 'other', effect: 'NoExecute' })]).nodes).toEqual([])
})
