import { describe, expect, it } from 'vitest'
import { checkControlPlanes } from './quorum.js'

describe('the number of control planes', () => {
  it('rejects an even number and explains the quorum', () => {
    for (const count of [1, 3, 5]) expect(() => checkControlPlanes(count)).not.toThrow()
    expect(() => checkControlPlanes(4)).toThrow(/4 nodes \(quorum 3\) tolerate 1 failure, the same as 3 \(quorum 2\)/)
    expect(() => checkControlPlanes(2)).toThrow(/2 nodes \(quorum 2\) tolerate no failures, the same as 1 \(quorum 1\)/)
  })

  it('rejects an invalid count', () => {
    for (const count of [0, -1, 1.5, Number.NaN, 11]) expect(() => checkControlPlanes(count)).toThrow(/--control-planes/)
  })
})
