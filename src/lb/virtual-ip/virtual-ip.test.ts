import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { electLeader } from '../../client/leader-election/leader-election.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { virtualIpLease } from './lease.js'
import { defaultTimes } from './testdata/default-times.js'
import { type SimulatedHost, SimulatedLink } from './testdata/simulated-link.js'

let clock: VirtualClock
let api: TestApiServer
let link: SimulatedLink

beforeEach(async () => {
  clock = new VirtualClock()
  api = await testApiServer(clock)
  link = new SimulatedLink(clock, api.transport, 1)
})
afterEach(async () => {
  for (const host of link.hosts) await link.kill(host)
  await clock.advance(10_000)
  await api.stop()
})

/** Returns the virtual time until the condition holds. */
async function until(condition: () => boolean) {
  const fromMs = clock.monotonic()
  while (!condition()) {
    expect(clock.monotonic() - fromMs, 'the condition never held').toBeLessThan(30_000)
    await clock.advance(100)
  }
  return clock.monotonic() - fromMs
}
const leaves = (host: SimulatedHost) => until(() => ![undefined, host].includes(link.reached()))
const settles = () => until(() => link.holders().length === 1 && link.reached() !== undefined)

/** Checks that one host keeps the address without a gap or a rival. */
async function stays(host = link.reached(), forMs = 20_000) {
  const { moves } = link
  for (let ms = 0; ms < forMs; ms += 250) {
    expect(link.holders().map(({ name }) => name)).toEqual([host?.name])
    await clock.advance(250)
  }
  expect(link.reached()).toBe(host)
  expect(link.moves).toBe(moves)
}

// The names stand for MAC addresses, so the first holder loses every tie or wins it.
const cases = [
  { writes: 'working', name: 'z' },
  { writes: 'rejected', name: 'z' },
  { writes: 'slow', name: 'a' },
] as const

describe.each(cases)('with $writes writes, the virtual IP of host $name', ({ writes, name }) => {
  let first: SimulatedHost
  let second: SimulatedHost
  let third: SimulatedHost
  const slackMs = writes === 'working' ? 0 : 1_500
  beforeEach(async () => {
    first = link.start(link.add(name))
    await settles()
    second = link.start(link.add('m'))
    third = link.start(link.add('n'))
    await stays(first, 3_000)
    link.writes = writes
    await stays(first, 10_000)
  })

  it('stays on a busy host', async () => {
    link.latencyMs = 2_000
    await stays(first)
  })

  it('stays on a host whose delays grow beyond the lifetime of the address', async () => {
    for (const stallMs of [4_500, 15_000]) {
      link.stallMs = stallMs
      await stays(first)
    }
  })

  it('moves when the host dies, and does not return with it', async () => {
    await link.kill(first)
    expect(await leaves(first)).toBeLessThanOrEqual(2_500 + slackMs)
    await settles()
    first.health = 'ready'
    link.start(first)
    await stays()
  })

  it('moves when the host freezes', async () => {
    await link.freeze(first)
    expect(await leaves(first)).toBeLessThanOrEqual(4_000 + slackMs)
    await settles()
    await stays()
  })

  it('moves sooner after a graceful stop', async () => {
    const stopped = first.process?.stop()
    expect(await leaves(first)).toBeLessThanOrEqual(1_200 + 2 * slackMs)
    await stopped
  })

  it.each(['down', 'silent', 'unready', 'fenced'] as const)('moves when its API server is %s', async (health) => {
    first.health = health
    expect(await leaves(first)).toBeLessThanOrEqual(4_000 + slackMs)
    await settles()
    await stays()
  })

  it('is given up when the host loses its peers but still reaches clients', async () => {
    Object.assign(first, { cut: 'ip', health: 'unready' })
    expect(await leaves(first)).toBeLessThanOrEqual(4_000 + slackMs)
    await settles()
    await stays(link.reached(), 70_000)
  })

  it('attracts no clients while the host receives nothing, and is given up when that ends', async () => {
    Object.assign(first, { cut: 'arp', health: 'unready' })
    await leaves(first)
    await clock.advance(5_000)
    const { moves } = link
    await clock.advance(20_000)
    first.cut = undefined
    await settles()
    expect(link.moves).toBe(moves)
    expect(link.reached()).not.toBe(first)
  })

  it('is not taken by a standby that loses its peers', async () => {
    Object.assign(second, { cut: 'ip', health: 'unready' })
    await stays(first)
  })

  it('settles when ready nodes cannot reach each other, as with external etcd', async () => {
    first.cut = 'ip'
    await clock.advance(25_000)
    await stays(writes === 'working' ? first : link.reached())
  })

  it('stays while etcd loses and regains its quorum', async () => {
    for (const host of link.hosts) host.health = 'unready'
    await stays(first)
    for (const host of link.hosts) host.health = 'ready'
    await stays(first)
  })

  it('stays while every API server is down', async () => {
    for (const host of link.hosts) host.health = 'down'
    await stays(first)
  })

  it.each(['host', 'API server'])('moves to the last survivor when its %s is lost with the quorum', async (lost) => {
    if (lost === 'host') await link.kill(first)
    else first.health = 'down'
    await link.kill(second)
    third.health = 'unready'
    await leaves(first)
    await stays(third)
  })

  it('ends up on one node after a partition, even without a quorum', async () => {
    for (const host of link.hosts) Object.assign(host, { cut: 'arp', health: 'unready' })
    await until(() => link.holders().length === 3)
    for (const host of link.hosts) host.cut = undefined
    await settles()
    await stays()
  })

  it.each(['clock', 'server'] as const)('moves once when its %s fails new clients, and does not return', async (broken) => {
    first.broken = broken
    expect(await leaves(first)).toBeLessThanOrEqual(10_000 + slackMs)
    await clock.advance(3_000)
    await stays()
    first.broken = undefined
    await stays()
    expect(link.reached()).not.toBe(first)
  })

  it('moves to the only node that accepts new clients', async () => {
    for (const host of [first, second]) host.broken = 'server'
    await leaves(first)
    await clock.advance(3_000)
    await stays(third)
  })

  it('passes over a node that rejects new clients when the host dies', async () => {
    second.broken = 'clock'
    await stays(first, 5_000)
    await link.kill(first)
    await leaves(first)
    await stays(third)
  })

  it.each(['clock', 'server', 'client'] as const)('stays when every %s fails, and still fails over', async (broken) => {
    for (const host of link.hosts) host.broken = broken
    await stays(first)
    await link.kill(first)
    expect(await leaves(first)).toBeLessThanOrEqual(4_000 + slackMs)
    await settles()
    await stays()
  })

  it("stays when only the holder's client certificate has expired, or only the standbys' clocks are wrong", async () => {
    first.broken = 'client'
    await stays(first)
    for (const host of [second, third]) host.broken = 'clock'
    await stays(first)
  })

  it('stays when the only node that accepts new clients has no quorum', async () => {
    first.broken = 'clock'
    for (const host of link.hosts) host.health = 'unready'
    await stays(first)
  })

  it('settles when each node accepts only its own certificate', async () => {
    for (const host of link.hosts) host.hasOwnCa = true
    await clock.advance(40_000)
    await stays(writes === 'working' ? first : link.reached(), 70_000)
  })

  it('ends up on one node after a partition, even if all reject new clients', async () => {
    for (const host of link.hosts) Object.assign(host, { cut: 'arp', broken: 'client' })
    await until(() => link.holders().length > 1)
    await clock.advance(10_000)
    for (const host of link.hosts) host.cut = undefined
    await until(() => link.holders().length < 2)
    await settles()
    await stays()
  })

  it('never moves to a fenced node', async () => {
    await link.kill(first)
    for (const host of [second, third]) host.health = 'fenced'
    await clock.advance(30_000)
    expect(link.moves).toBe(1)
  })

  it('stays when its process crashes and restarts', async () => {
    await first.process?.stop({ crash: true })
    await stays(first, 4_000)
    link.start(first)
    await stays(first)
  })
})

it.each(['working', 'rejected'] as const)('nodes that start together agree on a holder with %s writes', async (writes) => {
  link.writes = writes
  for (const name of ['a', 'b', 'c', 'd', 'e']) link.start(link.add(name))
  await clock.advance(5_000)
  await stays()
})

it('the address lasts longer on the only node, and moves as fast as ever once another has joined', async () => {
  const first = link.start(link.add('a'))
  await settles()
  await stays(first, 60_000)
  expect(first.expiresAtMs - clock.monotonic()).toBeGreaterThan(20_000)
  link.start(link.add('b'))
  await stays(first, 5_000)
  await link.freeze(first)
  expect(await leaves(first)).toBeLessThanOrEqual(4_000)
})

it('the only node keeps the address when it rejects new clients', async () => {
  const only = link.start(link.add('a'))
  await settles()
  only.broken = 'clock'
  await stays(only, 90_000)
})

describe('with a node of an earlier release, which follows only the Lease,', () => {
  const startEarlier = () => {
    const host = link.add('earlier')
    const address = link.addressOf(host)
    const election = electLeader({
      ...defaultTimes,
      ...virtualIpLease,
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      client: link.clientOf(host),
      identity: host.name,
      onLeading(signal) {
        void address.hold(3_600)
        void address.announce()
        signal.addEventListener('abort', () => void address.drop())
      },
    })
    host.process = { stop: () => election.stop({ release: false }) }
    return host
  }

  it.each(['dies', 'loses its Lease to rejected writes'])('the address stays there until that node %s', async (how) => {
    const earlier = startEarlier()
    await settles()
    const current = link.start(link.add('a'))
    await stays(earlier)
    if (how === 'dies') await link.kill(earlier)
    else link.writes = 'rejected'
    expect(await leaves(earlier)).toBeLessThanOrEqual(how === 'dies' ? 2_500 : 5_500)
    await stays(current)
  })

  it('that node takes over only when the holder fails', async () => {
    const current = link.start(link.add('z'))
    await settles()
    const earlier = startEarlier()
    await stays(current)
    current.health = 'unready'
    expect(await leaves(current)).toBeLessThanOrEqual(4_000)
    await settles()
    await stays(earlier)
  })
})
