import { expect } from 'vitest'

/** Matches the `tolerance` of a cluster with three etcd members that can lose one control plane node. */
export const toleratesOneNode = { apiServers: { tolerated: expect.toBeOneOf([1, 2]) }, store: { tolerated: 1 } }
