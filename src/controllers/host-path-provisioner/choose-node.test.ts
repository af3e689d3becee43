import { expect, it } from 'vitest'
import type { Node, NodeSpec, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { controlPlaneLabel, kwokNodeAnnotation } from '../../api/well-known.js'
import { chooseNode } from './choose-node.js'

const node = (name: string, spec: NodeSpec = {}, status = 'True'): Node => ({
  metadata: { name, labels: { zone: name } },
  spec,
  status: { conditions: [{ type: 'Ready', status }] },
})
const controlPlane = node('a', { taints: [{ key: controlPlaneLabel, effect: 'NoSchedule' }] })

function chosen(
  nodes: Node[],
  metadata: PersistentVolumeClaim['metadata'] = { name: 'data' },
  more: Partial<StorageClass> = {},
): string | undefined {
  return chooseNode({ metadata }, { metadata: {}, provisioner: 'p', ...more }, nodes)?.metadata.name
}

it.each([
  ['tainted', controlPlane],
  ['cordoned', node('a', { unschedulable: true })],
  ['not ready', node('a', {}, 'False')],
  ['simulated', { ...node('a'), metadata: { name: 'a', annotations: { [kwokNodeAnnotation]: 'fake' } } }],
])('chooses a node that is %s only if there is no other', (_, avoided) => {
  expect([chosen([avoided, node('b')]), chosen([avoided])]).toEqual(['b', 'a'])
})

it('prefers a worker that is rebooting to a control plane node', () => {
  expect(chosen([controlPlane, node('b', { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] }, 'False')])).toBe('b')
})

it('honors allowedTopologies', () => {
  const allowedTopologies = [{ matchLabelExpressions: [{ key: 'zone', values: ['b'] }] }]
  expect(chosen([node('a'), node('b')], undefined, { allowedTopologies })).toBe('b')
  expect(chosen([node('a')], undefined, { allowedTopologies })).toBeUndefined()
})

it('keeps the PVCs of one pod together, and spreads the replicas of a StatefulSet', () => {
  const names = ['disk-1', 'disk-2', 'data-db-0', 'logs-db-0', 'data-db-1', 'logs-db-1']
  expect(names.map((name) => chosen([node('b'), node('a')], { name, labels: { app: 'db' } }))).toEqual(['a', 'a', 'a', 'a', 'b', 'b'])
})
