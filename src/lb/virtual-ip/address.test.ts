import { describe, expect, it } from 'vitest'
import { type Cidr, parseCidr } from '../../api/ip.js'
import { seededRandom } from '../../base/random.js'
import { scaled } from '../../base/timeout-scale.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { linkAddress, linkFor } from './address.js'

describe('the network interface of a virtual IP', () => {
  const links = [
    { ifname: 'down0' },
    { ifname: 'other0', addr_info: [{}, { local: '10.0.0.5' }, { local: '10.0.0.5', prefixlen: 32 }, { local: 'fd00::1', prefixlen: 8 }] },
    { ifname: 'tun0', addr_info: [{ local: '10.8.0.1', prefixlen: 24 }] },
    { ifname: 'eth1', address: 'own', addr_info: [{ prefixlen: 8 }, { local: '10.0.0.11', prefixlen: 24 }] },
  ]
  const printing = (text: string) => ({
    run: async (program: string, argv: readonly string[]) => ([program, ...argv].join(' ') === 'ip -j address show' ? text : '[]'),
  })
  const host = printing(JSON.stringify(links))

  it('is found by subnet', async () => {
    expect(await linkFor('10.0.0.5', host)).toMatchObject({ device: 'eth1', mac: 'own', subnet: { prefix: 24 } })
    expect(await linkFor('10.8.0.5', host)).toMatchObject({ device: 'tun0', mac: '' })
  })

  it('can be replaced by one with another name', async () => {
    const commands: string[] = []
    const run = (program: string, argv: readonly string[]) => {
      commands.push(argv.join(' '))
      return host.run(program, argv)
    }
    const gone = { device: 'eth0', mac: 'former', subnet: parseCidr('10.0.0.0/24') as Cidr }
    const address = linkAddress('10.0.0.5', gone, { run, read: () => '0' }, {})
    await address.findLink()
    await address.hold(4)
    expect([address.mac, commands.at(-1)]).toEqual(['own', 'address replace 10.0.0.5/32 dev eth1 valid_lft 4 preferred_lft 4'])
  })

  it('is required', async () => {
    for (const found of [linkFor('10.0.1.5', host), linkFor('name', host), linkFor('10.0.0.5', printing(''))])
      await expect(found).rejects.toMatchObject({ code: 'LinkUnknown' })
  })
})

/** A host that records its commands and datagrams. */
function scriptedHost() {
  const clock = new VirtualClock()
  const state = { all: 0, eth1: 0, canSend: true, assigned: [] as object[], entry: undefined as string | undefined }
  const actions: string[] = []
  const entryLine = () => (state.entry === '' ? '0x0   00:00:00:00:00:00' : `0x2   ${state.entry}`)
  const files = (): Record<string, string> => ({
    '/proc/sys/net/ipv4/conf/all/arp_announce': `${state.all}\n`,
    '/proc/sys/net/ipv4/conf/eth1/arp_announce': `${state.eth1}\n`,
    '/proc/net/arp': [
      'IP address   HW type   Flags   HW address   Mask   Device',
      '10.0.0.50    0x1   0x2   neighbor   *   eth1',
      '10.0.0.5     0x1   0x2   elsewhere   *   eth2',
      state.entry === undefined ? '' : `10.0.0.5   0x1   ${entryLine()}   *   eth1`,
    ].join('\n'),
  })
  const host = {
    async run(program: string, argv: readonly string[]) {
      const command = [program, ...argv].join(' ')
      if (command === 'ip -j address show to 10.0.0.5/32 dev eth1') return JSON.stringify([{}, { addr_info: [{}, ...state.assigned] }])
      actions.push(command)
      if (command === flush) state.entry = undefined
      return ''
    },
    read: (path: string) => files()[path] as string,
    async resolve(from: string, targets: readonly string[]) {
      actions.push(`${from} > ${targets.join(' ')}`)
      return state.canSend
    },
  }
  const link = { device: 'eth1', mac: 'own', subnet: parseCidr('10.0.0.0/24') as Cidr }
  const address = linkAddress('10.0.0.5', link, host, { clock, random: { ...seededRandom(1), next: () => 0 } })
  /** Searches for the occupant, which responds in time if `mac` is set. */
  const search = async (mac?: string) => {
    const found = address.findOccupant()
    await clock.advance(50)
    if (mac) state.entry = mac
    await clock.advance(50)
    return found
  }
  return { clock, state, actions, address, search }
}

const flush = 'ip neighbor flush to 10.0.0.5/32 dev eth1'
const hold = 'ip address replace 10.0.0.5/32 dev eth1 valid_lft 4 preferred_lft 4'
const ordinary = [hold, '10.0.0.5 > 10.0.0.0 10.0.0.1 10.0.0.1 10.0.0.1']
const throughPeer = [
  hold,
  'ip address replace 10.0.0.5 peer 192.0.0.8/32 dev eth1 valid_lft 4 preferred_lft 4',
  'ip neighbor flush to 192.0.0.8/32 dev eth1',
  '10.0.0.5 > 192.0.0.8',
]

it.each([
  { all: 0, eth1: 0, expected: ordinary },
  { all: 1, eth1: 1, expected: ordinary },
  { all: 2, eth1: 0, expected: throughPeer },
  { all: 1, eth1: 2, expected: throughPeer },
])('the address is assigned and announced after arp_announce changes to $all for all and $eth1 for its interface', async (row) => {
  const { state, actions, address } = scriptedHost()
  await address.hold(4)
  Object.assign(state, { all: row.all, eth1: row.eth1 })
  await address.hold(4)
  await address.announce()
  expect(actions).toEqual([hold, ...row.expected])
})

it.each([
  { assigned: [], deleted: [] },
  { assigned: [{ local: '10.0.0.5' }], deleted: ['10.0.0.5/32'] },
  {
    assigned: [{ local: '10.0.0.5' }, { local: '10.0.0.5', address: '192.0.0.8' }],
    deleted: ['10.0.0.5/32', '10.0.0.5 peer 192.0.0.8/32'],
  },
])('dropping the address deletes $deleted, even if an earlier process assigned it', async ({ assigned, deleted }) => {
  const { state, actions, address } = scriptedHost()
  state.assigned = assigned
  expect(await address.isAssigned()).toBe(assigned.length > 0)
  await address.drop()
  expect(actions).toEqual([...deleted.map((each) => `ip address del ${each} dev eth1`), flush])
})

it.each([
  { entry: undefined, rival: undefined, listens: true },
  { entry: '', rival: undefined, listens: false },
  { entry: 'rival', rival: 'rival', listens: true },
  { entry: 'own', rival: undefined, listens: true },
])('the ARP entry $entry shows the rival $rival', async ({ entry, rival, listens }) => {
  const { state, actions, address } = scriptedHost()
  state.entry = entry
  expect(await address.heard()).toBe(rival)
  expect(actions).toEqual(listens ? ['ip neighbor replace 10.0.0.5 dev eth1 nud incomplete'] : [])
})

it("releases this host's own waiting packets before it listens, so that their connections can try again", async () => {
  const { actions, address } = scriptedHost()
  await address.listen()
  expect(actions).toEqual([flush, 'ip neighbor replace 10.0.0.5 dev eth1 nud incomplete'])
})

describe('the search for an occupant', () => {
  it('counts only a new response', async () => {
    const { state, actions, search } = scriptedHost()
    state.entry = 'former'
    expect(await search('holder')).toBe('holder')
    expect(actions).toEqual([flush, '0.0.0.0 > 10.0.0.5'])
    expect(await search()).toBeUndefined()
    expect(await search()).toBeUndefined()
  })

  it.each([
    [scaled(2_000) - 1, 'late'],
    [scaled(2_000), undefined],
  ])('finds an entry %i ms after a vacancy: %s', async (laterMs, found) => {
    const { clock, state, search } = scriptedHost()
    await search()
    state.entry = 'late'
    await clock.advance(laterMs)
    expect(await search()).toBe(found)
  })

  it('reports no vacancy if a firewall blocks it', async () => {
    const { state, search } = scriptedHost()
    state.canSend = false
    expect(await search()).toBe('unknown')
  })
})
