import { beforeEach, describe, expect, it } from 'vitest'
import { ScriptedNode } from './testdata/scripted-node.js'

let node: ScriptedNode

/** By this time, a standby decides at a steady rate. The largest random number makes that every 500 ms. */
const steadyAtMs = 10_000

beforeEach(() => {
  node = new ScriptedNode()
  node.draw = 1
})

/** Runs a standby behind a working holder, and stops just after a decision. */
async function behindHolder(writes: 'working' | 'rejected') {
  node.occupant = 'h'
  node.health.holder = 'ready'
  if (writes === 'working') node.stored.renewer = 'other'
  else node.rejectWrites()
  node.start()
  await node.advanceTo(steadyAtMs)
  await node.clock.advance((node.clock.nextDue() as number) - node.clock.now())
  expect(node.isAssigned).toBe(false)
}

/** Returns the time from now until the node takes the address, if it does. */
async function takesAfter(limitMs?: number) {
  const fromMs = node.clock.monotonic()
  const atMs = await node.until('held', limitMs)
  return atMs === undefined ? undefined : Math.round(atMs - fromMs)
}

function failHolder(how: Partial<Pick<ScriptedNode, 'occupant'>> & { holder: ScriptedNode['health']['holder'] }) {
  node.stored.renewer = undefined
  node.health.holder = how.holder
  if ('occupant' in how) node.occupant = how.occupant
}

it('the first checks follow each other quickly, at random intervals', async () => {
  node.draw = 0.5
  node.health.own = 'down'
  node.start()
  await node.advanceTo(steadyAtMs)
  const times = node.timesOf('check own')
  expect(times.slice(0, 3).map(Math.floor)).toEqual([0, 75, 157])
  expect((times.at(-1) as number) - (times.at(-2) as number)).toBeCloseTo(375)
  expect(node.timesOf('search')).toEqual([])
})

it('a ready node takes a vacant address immediately when it starts', async () => {
  node.start()
  expect(await takesAfter()).toBe(0)
  expect(node.warnings).toEqual([])
})

it('a node takes a vacant address as soon as its API server has started', async () => {
  node.health.own = 'down'
  node.verdicts.own = 'rejected'
  node.start()
  await node.advanceTo(50)
  node.health.own = 'ready'
  node.verdicts.own = 'accepted'
  expect(await takesAfter()).toBe(50)
})

it('a node that starts gives an occupant time to show that it works', async () => {
  node.occupant = 'h'
  node.start()
  expect(await takesAfter(2_999)).toBeUndefined()
  expect(await takesAfter(500)).toBeDefined()
})

it('a standby only reads the Lease while the holder renews it', async () => {
  await behindHolder('working')
  for (const name of ['check own', 'check holder', 'connect own', 'connect holder', 'search']) expect(node.timesOf(name), name).toEqual([])
  expect(new Set(node.stored.requests)).toEqual(new Set(['cached get']))
})

it('a standby sends no ARP request, and rarely connects, while the holder is ready', async () => {
  await behindHolder('rejected')
  expect(node.timesOf('search')).toEqual([])
  expect([node.timesOf('connect own').length, node.timesOf('connect holder').length]).toEqual([3, 3])
})

it.each([
  { writes: 'working', holder: 'silent', occupant: undefined, own: 'ready', afterMs: 1_500 },
  { writes: 'working', holder: 'down', occupant: 'h', own: 'ready', afterMs: 1_500 },
  { writes: 'working', holder: 'silent', occupant: 'h', own: 'ready', afterMs: 3_000 },
  { writes: 'working', holder: 'ready', occupant: 'h', own: 'ready', afterMs: undefined },
  { writes: 'working', holder: 'silent', occupant: undefined, own: 'unready', afterMs: 4_000 },
  { writes: 'working', holder: 'silent', occupant: 'h', own: 'unready', afterMs: undefined },
  { writes: 'rejected', holder: 'silent', occupant: undefined, own: 'ready', afterMs: 2_000 },
  { writes: 'rejected', holder: 'unready', occupant: 'h', own: 'ready', afterMs: 3_500 },
] as const)('with $writes writes and a $holder holder at $occupant, a $own node takes over after $afterMs ms', async (row) => {
  await behindHolder(row.writes)
  node.health.own = row.own
  failHolder(row)
  expect(await takesAfter()).toBe(row.afterMs)
})

it('a released Lease ends the wait for a sign of life', async () => {
  await behindHolder('working')
  failHolder({ holder: 'silent', occupant: undefined })
  node.stored.setHolder('')
  expect(await takesAfter()).toBe(500)
})

it('a release also ends the wait after a successful health check', async () => {
  await behindHolder('rejected')
  failHolder({ holder: 'silent', occupant: undefined })
  node.stored.setHolder('')
  expect(await takesAfter()).toBe(1_000)
})

it('an unready node waits for the ready ones from the moment that the address is vacant', async () => {
  await behindHolder('working')
  node.health.own = 'unready'
  failHolder({ holder: 'silent' })
  await node.clock.advance(5_000)
  node.occupant = undefined
  expect(await takesAfter()).toBe(3_500)
})

it('a holder that is ready after a release counts as alive', async () => {
  await behindHolder('working')
  failHolder({ holder: 'ready' })
  node.stored.setHolder('')
  await node.clock.advance(500)
  failHolder({ holder: 'silent', occupant: undefined })
  expect(await takesAfter()).toBe(1_500)
})

it.each([
  { occupant: 'new', afterMs: 3_500 },
  { occupant: undefined, afterMs: 500 },
])('if the occupant changes to $occupant during a failure, a standby waits another $afterMs ms', async ({ occupant, afterMs }) => {
  await behindHolder('working')
  failHolder({ holder: 'silent' })
  await node.clock.advance(2_000)
  node.occupant = occupant
  expect(await takesAfter()).toBe(afterMs)
})

it.each(['working', 'rejected'] as const)('with %s writes, an earlier failure does not change the wait in the next', async (writes) => {
  await behindHolder(writes)
  const { renewer } = node.stored
  failHolder({ holder: 'silent' })
  await node.clock.advance(2_000)
  Object.assign(node, { occupant: 'new' }).stored.renewer = renewer
  node.health.holder = 'ready'
  await node.clock.advance(2_000)
  failHolder({ holder: 'silent' })
  expect(await takesAfter()).toBe(writes === 'working' ? 3_000 : 3_500)
})

it('a node that has just become ready again does not displace the holder immediately', async () => {
  await behindHolder('working')
  failHolder({ holder: 'unready' })
  await node.clock.advance(2_000)
  node.health.own = 'down'
  await node.clock.advance(5_000)
  node.health.own = 'ready'
  expect(await takesAfter()).toBe(1_000)
})

it('without the Lease, a standby checks again after a random delay', async () => {
  await behindHolder('rejected')
  failHolder({ holder: 'silent', occupant: undefined })
  await node.clock.advance(1_600)
  node.occupant = 'faster'
  expect(await takesAfter(3_000)).toBeUndefined()
})

describe('a node that has yielded', () => {
  async function yieldTo(rival: string | undefined) {
    node.rejectWrites()
    Object.assign(node, { isAssigned: true, rival })
    node.health.own = 'down'
    await node.clock.advance(100_000)
    node.start()
    await node.until('dropped')
    Object.assign(node, { rival: undefined, occupant: 'h' })
    node.health.own = 'ready'
  }

  it('trusts a successor that it cannot reach for a minute', async () => {
    await yieldTo('h')
    expect(await takesAfter(60_000)).toBeUndefined()
    expect(await takesAfter(1_000)).toBeDefined()
  })

  it('no longer trusts a successor that it has reached', async () => {
    await yieldTo('h')
    node.health.holder = 'ready'
    await node.clock.advance(1_000)
    node.health.holder = 'silent'
    expect(await takesAfter(4_500)).toBeDefined()
  })

  it('does not trust an occupant that was not its successor', async () => {
    await yieldTo(undefined)
    expect(await takesAfter(4_500)).toBeDefined()
  })
})

describe('if the holder rejects new clients', () => {
  const startRejecting = () => {
    node.stored.renewer = undefined
    node.verdicts.holder = 'rejected'
  }

  it.each([
    { own: 'ready', verdict: 'accepted', afterMs: 5_000 },
    { own: 'ready', verdict: 'rejected', afterMs: undefined },
    { own: 'ready', verdict: 'unknown', afterMs: undefined },
    { own: 'unready', verdict: 'accepted', afterMs: undefined },
  ] as const)('a $own node whose own check is $verdict takes over after $afterMs ms', async ({ own, verdict, afterMs }) => {
    await behindHolder('working')
    node.health.own = own
    node.verdicts.own = verdict
    startRejecting()
    expect(await takesAfter()).toBe(afterMs)
    expect(node.warnings).toHaveLength(afterMs ? 1 : 0)
    expect(node.timesOf('connect holder').length > 0).toBe(own === 'ready' && verdict === 'accepted')
  })

  it.each([
    ['own', 'rejected'],
    ['own', 'hangs'],
    ['holder', 'hangs'],
    ['holder', 'unknown'],
    ['holder', 'accepted'],
  ] as const)('a standby does not act on earlier results after its check of %s %s', async (server, verdict) => {
    await behindHolder('working')
    startRejecting()
    await node.clock.advance(3_500)
    node.verdicts[server] = verdict
    expect(await takesAfter()).toBeUndefined()
  })

  it('a standby that loses its etcd member during the wait does not take over', async () => {
    await behindHolder('working')
    startRejecting()
    await node.clock.advance(3_500)
    node.health.own = 'unready'
    expect(await takesAfter()).toBeUndefined()
  })

  it('a node that starts later takes over', async () => {
    node.occupant = 'h'
    node.health.holder = 'ready'
    startRejecting()
    node.start()
    expect(await takesAfter()).toBeDefined()
  })

  it('a renewal of the Lease restarts the wait', async () => {
    await behindHolder('working')
    startRejecting()
    await node.clock.advance(4_500)
    node.stored.setHolder('other')
    expect(await takesAfter()).toBe(4_500)
  })

  describe('a node that took over and lost the address again', () => {
    async function takeAndLose(heldMs: number) {
      await behindHolder('rejected')
      await node.clock.advance(60_000)
      startRejecting()
      await node.until('held')
      // The tie takes two more seconds.
      await node.clock.advance(heldMs - 2_000)
      node.rival = 'z'
      await node.until('dropped')
      node.rival = undefined
    }

    it.each([
      { heldMs: 59_000, triesAgain: false },
      { heldMs: 61_000, triesAgain: true },
    ])('after $heldMs ms tries again: $triesAgain', async ({ heldMs, triesAgain }) => {
      await takeAndLose(heldMs)
      expect((await takesAfter()) !== undefined).toBe(triesAgain)
    })

    it.each(['accepted a client', 'renewed the Lease'])('tries again after a holder has %s', async (sign) => {
      await takeAndLose(2_000)
      if (sign === 'accepted a client') node.verdicts.holder = 'accepted'
      else node.stored.setHolder('other')
      await node.clock.advance(2_000)
      startRejecting()
      expect(await takesAfter()).toBeDefined()
    })
  })

  it('a node that briefly held the address for another reason takes over', async () => {
    node.rejectWrites()
    startRejecting()
    node.start()
    await node.until('held')
    Object.assign(node, { rival: 'z', occupant: 'z' })
    node.health.holder = 'ready'
    await node.until('dropped')
    expect(await takesAfter()).toBeDefined()
  })
})

it('a node that rejects new clients takes a vacant address, but later than the others', async () => {
  await behindHolder('working')
  node.verdicts.own = 'rejected'
  failHolder({ holder: 'silent', occupant: undefined })
  expect(await takesAfter()).toBe(3_000)
})
