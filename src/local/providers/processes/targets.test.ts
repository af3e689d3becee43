import { describe, expect, it } from 'vitest'
import { plannedControlPlane } from './create.js'
import type { ClusterState } from './state.js'
import { parseTarget } from './targets.js'

const state: ClusterState = {
  version: 1,
  name: 'dev',
  createdAt: '2026-11-25T00:00:00Z',
  store: 'embedded',
  apiPort: 20_000,
  portBlock: 20_000,
  controlPlanes: [0, 1, 2].map((index) => plannedControlPlane(20_000, index)),
  workers: [{ name: 'worker-1', address: '172.18.0.32' }],
  etcdMembers: [],
  fleetPort: 20_001,
  mergedInto: [],
}

describe('the target of a command', () => {
  it('is a node, a component of a node, or a process of the cluster', () => {
    expect(parseTarget(state, 'cp-2')).toEqual({ kind: 'machine', name: 'cp-2' })
    expect(parseTarget(state, 'kubelet/cp-2')).toEqual({ kind: 'machine', name: 'cp-2' })
    expect(parseTarget(state, 'worker-1')).toEqual({ kind: 'worker', name: 'worker-1' })
    expect(parseTarget(state, 'store')).toEqual({ kind: 'process', name: 'store' })
    expect(parseTarget(state, 'kube-scheduler/cp-3')).toEqual({ kind: 'component', component: 'kube-scheduler', node: 'cp-3' })
  })

  it('can be the real node, whose kubelet is its process', () => {
    const real = { ...state, realNode: { name: 'node-1', address: '172.18.0.31', runtime: 'cri' as const, kubeletPort: 20_002 } }
    for (const text of ['node-1', 'kubelet/node-1']) expect(parseTarget(real, text)).toEqual({ kind: 'process', name: 'node-1' })
  })

  it('can be a stacked etcd member', () => {
    expect(parseTarget({ ...state, store: 'stacked' }, 'etcd/cp-1')).toMatchObject({ kind: 'component', component: 'etcd' })
    expect(() => parseTarget({ ...state, store: 'stacked' }, 'store')).toThrow(/has no node, component or process named "store"/)
  })

  it('is rejected with the valid names if it does not exist', () => {
    for (const text of ['cp-9', 'etcd/cp-1', 'kube-scheduler/worker-1', 'kube-proxy/cp-1', 'a/b/c', '']) {
      expect(() => parseTarget(state, text), text).toThrow(/cluster "dev" has no node, component or process/)
      try {
        parseTarget(state, text)
      } catch (error) {
        expect((error as { remedy: string }).remedy).toContain('cp-1, cp-2, cp-3, worker-1')
      }
    }
  })
})
