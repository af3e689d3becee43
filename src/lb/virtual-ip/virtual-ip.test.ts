import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { restClient } from '../../client/rest-client.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import { FaultyTransport } from '../../client/testdata/faulty-transport.js'
import { linkAddress, linkFor } from './address.js'
import { holdVirtualIp, type VirtualIp } from './virtual-ip.js'

describe('a virtual IP', () => {
  let clock: VirtualClock
  let api: TestApiServer
  /** Simulates the kernel: the time at which the address expires on each host. */
  let links: Map<string, number>
  let machines: VirtualIp[]
  let anyReady: boolean
  let announcedAtMs: number
  beforeEach(async () => {
    clock = new VirtualClock()
    api = await testApiServer(clock)
    links = new Map()
    machines = []
    anyReady = true
  })
  afterEach(async () => {
    for (const machine of machines) await machine.stop({ crash: true })
    await clock.advance(10_000)
    await api.stop()
  })

  const machine = (identity: string, isAlone = () => false) => {
    const transport = new FaultyTransport(api.transport)
    const held = holdVirtualIp({
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      client: restClient(transport),
      identity,
      leaseDurationMs: 3_000,
      renewDeadlineMs: 2_000,
      retryPeriodMs: 500,
      isAlone,
      isAnyReady: async () => anyReady,
      address: {
        hold: async (seconds) => void links.set(identity, clock.monotonic() + seconds * 1000),
        drop: async () => void links.delete(identity),
        announce: async () => void (announcedAtMs = clock.monotonic()),
      },
    })
    machines.push(held)
    return { held, transport }
  }
  const holders = () => [...links].filter(([, untilMs]) => untilMs > clock.monotonic()).map(([name]) => name)
  const until = async (holder: string) => {
    const fromMs = clock.monotonic()
    while (holders().join() !== holder && clock.monotonic() - fromMs < 30_000) await clock.advance(100)
    return clock.monotonic() - fromMs
  }

  it('is on one host, and moves within four seconds when that host dies', async () => {
    const first = machine('a')
    await until('a')
    machine('b')
    await clock.advance(20_000)
    expect(holders()).toEqual(['a'])
    await first.held.stop({ crash: true })
    expect(await until('b')).toBeLessThanOrEqual(4_100)
  })

  it('lasts longer on a sole host, without a gap, and moves as fast as ever once another has joined', async () => {
    const first = machine('a', () => machines.length === 1)
    await until('a')
    const longestLifetimeMs = async (steps: number) => {
      let longest = 0
      for (let step = 0; step < steps; step++) {
        await clock.advance(250)
        expect(holders()).toEqual(['a'])
        longest = Math.max(longest, (links.get('a') ?? 0) - clock.monotonic())
      }
      return longest
    }
    expect(await longestLifetimeMs(80)).toBeGreaterThan(7_000)
    machine('b')
    await longestLifetimeMs(8)
    await first.held.stop({ crash: true })
    expect(await until('b')).toBeLessThanOrEqual(4_100)
  })

  it('is announced for as long as it is held, in case a neighbor was partitioned', async () => {
    machine('a')
    await until('a')
    await clock.advance(60_000)
    expect(clock.monotonic() - announcedAtMs).toBeLessThanOrEqual(5_000)
  })

  it('moves within a second after a graceful stop', async () => {
    const first = machine('a')
    await until('a')
    machine('b')
    await clock.advance(5_000)
    const stopped = first.held.stop()
    expect(await until('b')).toBeLessThanOrEqual(1_200)
    await stopped
  })

  it('leaves a host whose API server has failed while another is ready', async () => {
    const first = machine('a')
    await until('a')
    machine('b')
    await clock.advance(5_000)
    first.transport.down = true
    expect(await until('b')).toBeLessThanOrEqual(4_500)
    expect(first.held.isHeld).toBe(false)
  })

  it('stays in place while no API server is ready, so that clients get an error', async () => {
    const first = machine('a')
    await until('a')
    const second = machine('b')
    await clock.advance(5_000)
    anyReady = false
    for (const { transport } of [first, second]) transport.down = true
    await clock.advance(60_000)
    expect(holders()).toEqual(['a'])
    for (const { transport } of [first, second]) transport.down = false
    await clock.advance(10_000)
    expect(holders()).toHaveLength(1)
  })
})

describe('its network interface', () => {
  const links = JSON.stringify([
    { ifname: 'lo', addr_info: [{ local: '127.0.0.1', prefixlen: 8 }] },
    { ifname: 'eth1', addr_info: [{ local: '10.0.0.11', prefixlen: 24 }] },
  ])

  it('is found by subnet, and a missing one is an error', async () => {
    expect(await linkFor('10.0.0.5', async () => links)).toMatchObject({ device: 'eth1', subnet: { prefix: 24 } })
    await expect(linkFor('10.0.1.5', async () => links)).rejects.toMatchObject({ code: 'LinkUnknown' })
  })

  it('gets the address with a limited lifetime, until it is dropped', async () => {
    const commands: string[] = []
    const link = await linkFor('10.0.0.5', async () => links)
    const address = linkAddress('10.0.0.5', link, async (program, argv) => {
      commands.push([program, ...argv].join(' '))
      return argv.includes('-j') ? '[{"addr_info":[{"local":"10.0.0.5"}]}]' : ''
    })
    await address.hold(4)
    await address.drop()
    expect(commands).toEqual([
      'ip address replace 10.0.0.5/32 dev eth1 valid_lft 4 preferred_lft 4',
      'ip -j address show dev eth1 to 10.0.0.5/32',
      'ip address del 10.0.0.5/32 dev eth1',
    ])
  })
})
