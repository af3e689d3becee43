import { describe, expect, it } from 'vitest'
import {
  allocateBlock,
  type BlockSearch,
  blockSize,
  claimFreeBlock,
  controlPlanePorts,
  etcdMemberPorts,
  fleetPort,
  loadBalancerPort,
} from './port-allotment.js'
import { controlPlanesMax } from '../config/quorum.js'

const free = async () => true
const allot = async (search: Omit<BlockSearch, 'claim'>) =>
  (await allocateBlock({ ...search, claim: async (block) => ({ block, release: async () => undefined }) })).block

describe('the ports of a cluster', () => {
  it('are distinct and inside its block', () => {
    const ports = [loadBalancerPort(20_000), fleetPort(20_000)]
    for (let index = 0; index < controlPlanesMax; index++) ports.push(...Object.values(controlPlanePorts(20_000, index)))
    for (let index = 0; index < 3; index++) ports.push(...Object.values(etcdMemberPorts(20_000, index)))
    expect(new Set(ports).size).toBe(ports.length)
    expect(Math.max(...ports)).toBeLessThan(20_000 + blockSize)
  })

  it('stay below NodePorts and the ports of outgoing connections', async () => {
    for (const seed of [0, 98, 12_345]) expect((await allot({ seed, taken: [], isFree: free })) + blockSize).toBeLessThan(30_000)
  })

  it("are neither another cluster's nor another program's", async () => {
    const first = await allot({ seed: 5, taken: [], isFree: free })
    const second = await allot({ seed: 5, taken: [first], isFree: free })
    const third = await allot({ seed: 5, taken: [first], isFree: async (port) => port !== second + 42 })
    expect(new Set([first, second, third]).size).toBe(3)
  })

  it('differ for simultaneous searches that start at the same block', async () => {
    const claims = await Promise.all([1, 2, 3].map(() => claimFreeBlock('/home/clusters/dev', [])))
    await Promise.all(claims.map((claim) => claim.release()))
    expect(new Set(claims.map(({ block }) => block)).size).toBe(3)
  })

  it('cause a clear error when they are exhausted', async () => {
    await expect(allot({ seed: 0, taken: [], isFree: async () => false })).rejects.toThrow(/cannot find 100 consecutive free ports/)
  })
})
