import { beforeEach, describe, expect, it } from 'vitest'
import { ScriptedNode } from './testdata/scripted-node.js'

let node: ScriptedNode

beforeEach(() => {
  node = new ScriptedNode()
  node.isAssigned = true
})

const after = (fromMs: number, name: string) => node.timesOf(name).filter((atMs) => atMs >= fromMs)
const runTo = (atMs: number) => {
  node.start()
  return node.advanceTo(atMs)
}

it('a holder renews and announces the address, more often at first, and checks only for new clients', async () => {
  await runTo(12_000)
  expect(node.timesOf('listen')).toEqual([0])
  expect(node.timesOf('hold 8')).toEqual([0, 2_000, 4_000, 6_000, 8_000, 10_000, 12_000])
  expect(node.timesOf('announce').slice(0, 2)).toEqual([0, 500])
  expect(after(7_000, 'announce')).toEqual([7_000, 7_500, 8_000, 10_000, 12_000])
  expect(node.timesOf('connect own')).toEqual([0, 4_000, 8_000, 12_000])
  expect([node.timesOf('check own'), node.timesOf('check peers'), node.warnings]).toEqual([[], [], []])
  expect(node.stored.holder).toBe('this')
})

it('the frequent announcements count from the takeover', async () => {
  await node.advanceTo(60_000)
  await runTo(61_000)
  expect(node.timesOf('announce')).toEqual([60_000, 60_500, 61_000])
})

it('a holder that inherits the address does not announce it while its API server is down', async () => {
  node.rejectWrites()
  Object.assign(node.health, { own: 'down', peers: 'down' })
  await runTo(5_000)
  expect([node.isAssigned, node.timesOf('announce')]).toEqual([true, []])
})

it('a new holder announces the address once, even if it may be cut off', async () => {
  node.rejectWrites()
  node.isAssigned = false
  Object.assign(node.health, { own: 'unready', peers: 'silent' })
  await runTo(10_000)
  expect(node.timesOf('announce')).toEqual([node.timesOf('hold 8')[0]])
})

it('the only node slows down after a while, until it receives an announcement', async () => {
  node.isAlone = true
  await runTo(20_000)
  expect(node.timesOf('hold 40')).toEqual([8_000, 18_000])
  expect(after(7_500, 'decide')).toEqual([7_500, 8_000, 10_500, 13_000, 15_500, 18_000])
  node.rival = 'a'
  await node.advanceTo(23_000)
  expect(after(8_000, 'hold 8')).toEqual([23_000])
})

it.each([
  { stallMs: 3_500, long: [] },
  { stallMs: 3_501, long: [14_001, 16_001] },
])('a decision that is $stallMs ms late lengthens the lifetime at $long', async ({ stallMs, long }) => {
  await runTo(10_000)
  node.stallMs = stallMs
  await node.advanceTo(17_000)
  expect(node.timesOf('hold 40')).toEqual(long)
})

it('the lifetime returns to normal 80 seconds after a late decision', async () => {
  await runTo(10_000)
  node.stallMs = 4_500
  await node.advanceTo(96_000)
  expect(after(10_001, 'hold 8')).toEqual([95_000])
})

it.each([
  { lastedMs: 7_999, yields: false },
  { lastedMs: 8_000, yields: true },
])('a holder that finds a rival $lastedMs ms after its last renewal yields: $yields', async ({ lastedMs, yields }) => {
  node.rejectWrites()
  await runTo(10_000)
  node.rival = 'a'
  // The virtual clock's own timers are on time, so the host's clock is what jumps.
  const { clock } = node
  const monotonic = clock.monotonic.bind(clock)
  clock.monotonic = () => monotonic() + lastedMs - 500
  await clock.advance(500)
  expect(node.isAssigned).toBe(!yields)
})

describe('with a rival', () => {
  it.each([
    { rival: 'z', writes: 'rejected', droppedAtMs: 12_000 },
    { rival: 'z', writes: 'working', droppedAtMs: 18_500 },
    { rival: 'a', writes: 'rejected', droppedAtMs: undefined },
  ])('$rival and $writes writes, a holder yields at $droppedAtMs', async ({ rival, writes, droppedAtMs }) => {
    if (writes === 'rejected') node.rejectWrites()
    await runTo(10_000)
    node.rival = rival
    expect(await node.until('dropped')).toBe(droppedAtMs)
    expect(after(10_001, 'announce').slice(0, 3)).toEqual([10_500, 11_000, 11_500])
    expect(node.warnings).toHaveLength(1)
  })

  it.each([
    { gapMs: 4_000, droppedAtMs: 14_500 },
    { gapMs: 4_500, droppedAtMs: 16_500 },
  ])('that pauses for $gapMs ms, a holder yields at $droppedAtMs', async ({ gapMs, droppedAtMs }) => {
    node.rejectWrites()
    await runTo(10_000)
    node.rival = 'z'
    await node.advanceTo(10_500)
    node.rival = undefined
    await node.advanceTo(10_000 + gapMs)
    node.rival = 'z'
    expect(await node.until('dropped')).toBe(droppedAtMs)
  })

  it('that it displaced, the holder of the Lease keeps the address', async () => {
    Object.assign(node, { isAssigned: false, occupant: 'z', rival: 'z' })
    node.start()
    await node.until('held')
    expect(await node.until('dropped')).toBeUndefined()
  })
})

it('a holder yields after another node has renewed the Lease for its duration', async () => {
  await runTo(10_000)
  node.stored.renewer = 'other'
  node.stored.setHolder('other')
  expect(await node.until('dropped')).toBe(13_500)
})

it.each([
  { own: 'ready', peers: 'ready', droppedAtMs: undefined },
  { own: 'down', peers: 'ready', droppedAtMs: 10_500 },
  { own: 'down', peers: 'down', droppedAtMs: undefined },
  { own: 'silent', peers: 'ready', droppedAtMs: 18_500 },
] as const)('without the Lease, a holder that is $own among $peers peers yields at $droppedAtMs', async ({ own, peers, droppedAtMs }) => {
  await runTo(10_000)
  node.rejectWrites()
  Object.assign(node.health, { own, peers })
  expect(await node.until('dropped')).toBe(droppedAtMs)
})

describe('a holder whose API server rejects new clients', () => {
  beforeEach(async () => {
    await runTo(10_000)
    node.verdicts.own = 'rejected'
    await node.advanceTo(15_000)
  })

  it('keeps and announces the address, but renews the Lease only after it has recovered', async () => {
    const { lease } = node.stored
    expect(await node.until('dropped', 5_000)).toBeUndefined()
    expect(after(15_000, 'announce')).toEqual([16_000, 18_000, 20_000])
    expect(node.stored.lease).toBe(lease)
    expect(node.errors).toEqual([expect.stringContaining('rejects a new client')])
    node.verdicts.own = 'accepted'
    await node.advanceTo(22_000)
    expect(node.stored.lease).not.toBe(lease)
  })

  it('yields to a rival that would otherwise lose the tie', async () => {
    node.rival = 'a'
    expect(await node.until('dropped')).toBe(16_000)
  })
})

it.each([
  { own: 'ready', atMs: 3_499, errors: 0 },
  { own: 'ready', atMs: 3_500, errors: 1 },
  { own: 'down', atMs: 10_000, errors: 0 },
] as const)('a server that is $own and rejects new clients has caused $errors errors at $atMs', async ({ own, atMs, errors }) => {
  node.rejectWrites()
  Object.assign(node.health, { own, peers: 'down' })
  node.verdicts.own = 'rejected'
  await runTo(atMs)
  expect(node.errors).toHaveLength(errors)
})

it.each(['unknown', 'hangs'] as const)('a holder renews the Lease on time while its check of new clients %s', async (verdict) => {
  node.verdicts.own = verdict
  await runTo(10_000)
  expect(node.stored.requests.filter((verb) => verb === 'update')).toHaveLength(20)
})
