import { describe, expect, it } from 'vitest'
import { checkControlPlanes } from './quorum.js'

describe('the number of control planes', () => {
  it('rejects an even number and explains the quorum', () => {
    for (const count of [1, 3, 5]) expect(() => checkControlPlanes(count, 'stacked')).not.toThrow()
    expect(() => checkControlPlanes(4, 'stacked')).toThrow(/4 nodes \(quorum 3\) tolerate 1 failure, the same as 3 \(quorum 2\)/)
    expect(() => checkControlPlanes(2, 'stacked')).toThrow(/2 nodes \(quorum 2\) tolerate no failures, the same as 1 \(quorum 1\)/)
  })

  it.each([
    { store: 'stacked', count: 2, promise: '3 to tolerate 1 failure.' },
    { store: 'stacked', count: 4, promise: '5 to tolerate 2 failures.' },
    { store: 'embedded', count: 2, promise: '3 to tolerate 2 control plane node failures. With the embedded store' },
    { store: 'external', count: 4, promise: '5 to tolerate 4 control plane node failures. With external etcd' },
  ] as const)('states the tolerance of the $store store instead of $count nodes', ({ store, count, promise }) => {
    expect(() => checkControlPlanes(count, store)).toThrow(expect.objectContaining({ remedy: expect.stringContaining(promise) }))
  })

  it('rejects an invalid count', () => {
    for (const count of [0, -1, 1.5, Number.NaN, 11]) expect(() => checkControlPlanes(count, 'stacked')).toThrow(/--control-planes/)
  })
})
