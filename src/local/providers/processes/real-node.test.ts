import { expect, it } from 'vitest'
import type { PodSpec } from '../../../api/types/core-v1.js'
import { plannedRealNode, realNodeObjects } from './real-node.js'
import type { ClusterState } from './state.js'

it("runs the node's system pods without a /lib/modules volume, and keeps their other volumes", () => {
  const state = { apiPort: 6443, realNode: plannedRealNode(20_100, 'cri') } as ClusterState
  const pods = realNodeObjects(state).flatMap(
    (object) => (object as { spec?: { template?: { spec: PodSpec } } }).spec?.template?.spec ?? [],
  )
  expect(pods).toHaveLength(3)
  expect(JSON.stringify(pods)).not.toContain('/lib/modules')
  for (const { volumes = [], containers } of pods) {
    const mounted = containers.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name))
    expect(volumes).not.toEqual([])
    expect(new Set(mounted)).toEqual(new Set(volumes.map(({ name }) => name)))
  }
})

it("serves the cluster's domain", () => {
  const state = { apiPort: 6443, realNode: plannedRealNode(20_100, 'cri'), settings: { dnsDomain: 'shop.test' } } as ClusterState
  const text = JSON.stringify(realNodeObjects(state))
  expect(text).toContain('kubernetes shop.test in-addr.arpa')
  expect(text).not.toContain('cluster.local')
})
