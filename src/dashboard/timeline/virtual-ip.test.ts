import { expect, it } from 'vitest'
import type { Picture } from '../view/picture.js'
import { virtualIpMoves } from './virtual-ip.js'

const heldBy = (routed: readonly string[] | undefined) =>
  ({ entry: { kind: 'virtual-ip', routed }, nodes: new Map(), leases: [], api: { state: 'available' } }) as unknown as Picture

it('follows the address to its next holder', () => {
  const [tracker] = virtualIpMoves(heldBy(['a']), heldBy([]))
  expect([[], ['a'], ['b']].map((holders) => tracker?.steps(heldBy(holders))[0]?.phase)).toEqual(['running', 'skipped', 'done'])
})

it('records nothing if the holder stays, or only its Lease is stale', () => {
  expect([['a'], undefined].flatMap((holders) => virtualIpMoves(heldBy(['a']), heldBy(holders)))).toEqual([])
})
