import { setTimeout } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { listed, recovered, responding, silent } from '../../adm/testdata/etcd-reports.js'
import type { Client } from '../../client/client.js'
import { leadersOf, problemOf, queryApi } from './status.js'
import { storeStatusOf } from './store-status.js'

function etcd(...healthy: boolean[]) {
  const members = healthy.map((_, at) => listed(at + 1))
  return storeStatusOf(
    'stacked',
    healthy.map((each, at) => (each ? responding(at + 1, { members }) : silent(at + 1))),
  )
}
const embedded = (healthy: boolean) => storeStatusOf('embedded', [{ node: 'store', url: '', healthy }])

describe('the problem of a control plane', () => {
  it('is absent with a quorum and an API server', () => {
    expect(problemOf(etcd(true, true, false), 1)).toBeUndefined()
    expect(problemOf(embedded(true), 1)).toBeUndefined()
  })

  it('is the lack of a quorum or of an API server', () => {
    expect(problemOf(etcd(true, false, false), 3)).toContain('cannot accept writes')
    expect(problemOf(etcd(true, true, true), 0)).toBe('no API server is ready')
    expect(problemOf(etcd(false, false, false), 0)).toContain('0 of 3 members running, 2 needed')
    expect(problemOf(embedded(false), 0)).toBe('the embedded store is not running')
  })

  it.each([
    ['Running', '2 of 3'],
    ['Paused', '1 of 3'],
  ])('counts a silent member whose process is %s: %s are running', (state, count) => {
    const store = storeStatusOf('stacked', [responding(1, { leaderId: '0' }), silent(2), silent(3)])
    const components = [
      { name: 'etcd', node: 'cp-2', state },
      { name: 'kube-apiserver', node: 'cp-3', state: 'Running' },
    ]
    expect(problemOf(store, 0, components)).toContain(`${count} members running but without a leader, 2 needed`)
  })

  it.each([
    ['split into 2 clusters, one on cp-3 and one on cp-1, cp-2', [responding(1), responding(2), recovered(3)]],
    ['the alarm NOSPACE on cp-1', [1, 2, 3].map((host) => responding(host, { alarms: [{ memberId: '1', alarm: 'NOSPACE' }] }))],
  ])('comes from etcd: %s', (problem, reports) => {
    expect(problemOf(storeStatusOf('stacked', reports), 3)).toContain(problem)
  })
})

describe('the leader', () => {
  const lease = (name: string, holderIdentity: string) => ({ metadata: { name }, spec: { holderIdentity } })

  it('is the node that the holder of the lease is named after', () => {
    expect(
      leadersOf([lease('kube-scheduler', 'cp-2_5b6e'), lease('kube-controller-manager', 'cp-1_77aa'), lease('apiserver-x', 'apiserver-x')]),
    ).toEqual({ 'kube-scheduler': 'cp-2', 'kube-controller-manager': 'cp-1' })
  })

  it('is absent after the Lease is released', () => {
    expect(leadersOf([lease('kube-scheduler', '')])).toEqual({})
  })
})

it('waits longer for the API with QUORATE_TIMEOUT_SCALE', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  const list = (options: { signal: AbortSignal }) => setTimeout(100, { items: [] }, options)
  const slow = { resource: () => ({ list }), close: async () => undefined } as unknown as Client
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '1')
  expect(await queryApi(slow, 20)).toBeUndefined()
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '500')
  expect(await queryApi(slow, 20)).toEqual({ nodes: [], leases: [] })
})
