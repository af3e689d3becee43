import { expect, test } from 'vitest'
import { controlPlaneLabel } from '../api/well-known.js'
import { controlPlaneOf, controlPlaneResult } from './control-plane.js'
import { Inventory } from './inventory.js'
import { app, node } from './testdata/clusters.js'

test.each([
  [[], 'down'],
  [['--etcd-servers=https://[::1]:2379'], 'down'],
  [['--etcd-servers=https://etcd.example:2379'], 'unknown'],
])('the loss of two of three API servers with the flags %j is %s', (args, outcome) => {
  const status = { conditions: [{ type: 'Ready', status: 'True' }] }
  const objects = ['a1', 'a2', 'b1'].flatMap((nodeName) => [
    node(nodeName, { [controlPlaneLabel]: '' }),
    { ...app(`kube-apiserver-${nodeName}`, { kind: 'Pod', namespace: 'kube-system', nodeName, containers: [{ args }] }), status },
  ])
  expect(controlPlaneResult(controlPlaneOf(new Inventory(objects)), { type: 'lose', nodes: ['a1', 'a2'] }).outcome).toBe(outcome)
})
