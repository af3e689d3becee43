import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { linkAddress, linkFor } from './address.js'

describe('the network interface of a virtual IP', () => {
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
    const address = linkAddress(
      '10.0.0.5',
      link,
      async (program, argv) => {
        commands.push([program, ...argv].join(' '))
        return argv.includes('-j') ? '[{"addr_info":[{"local":"10.0.0.5"}]}]' : ''
      },
      new VirtualClock(),
    )
    await address.hold(4)
    await address.drop()
    expect(commands).toEqual([
      'ip address replace 10.0.0.5/32 dev eth1 valid_lft 4 preferred_lft 4',
      'ip -j address show dev eth1 to 10.0.0.5/32',
      'ip address del 10.0.0.5/32 dev eth1',
      'ip neighbor flush to 10.0.0.5/32 dev eth1',
    ])
  })
})
