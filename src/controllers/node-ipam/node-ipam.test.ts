import { afterEach, describe, expect, it } from 'vitest'
import type { Event, Node } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { CidrSet } from './cidr-set.js'
import { nodeIpamController } from './node-ipam.js'

describe('the subnets of a cluster CIDR', () => {
  it('are allocated in order, released ones last', () => {
    const set = new CidrSet('10.244.0.0/22', 24)
    expect([set.size, set.allocate(), set.allocate()]).toEqual([4, '10.244.0.0/24', '10.244.1.0/24'])
    set.release('10.244.0.0/24')
    expect([set.allocate(), set.allocate(), set.allocate(), set.allocate()]).toEqual([
      '10.244.2.0/24',
      '10.244.3.0/24',
      '10.244.0.0/24',
      undefined,
    ])
  })
  it('are not allocated if they overlap an occupied CIDR', () => {
    const set = new CidrSet('10.244.0.0/22', 24)
    expect([set.occupy('10.244.0.0/23'), set.occupy('10.244.3.128/25'), set.occupy('10.0.0.0/24')]).toEqual([true, true, false])
    expect([set.allocate(), set.allocate()]).toEqual(['10.244.2.0/24', undefined])
  })
  it('may be IPv6', () => {
    const set = new CidrSet('fd00::/48', 64)
    expect([set.size, set.allocate(), set.allocate()]).toEqual([65536, 'fd00::/64', 'fd00:0:0:1::/64'])
  })
  it('need a mask that fits', () => {
    expect(() => new CidrSet('10.0.0.0/16', 8)).toThrow('/8 is not a subnet of 10.0.0.0/16')
    expect(() => new CidrSet('fd00::/32', 64)).toThrow('more than 65536')
  })
})

describe('node-ipam-controller', () => {
  let run: TestControllers
  afterEach(() => run.stop())
  const cidrs = async () =>
    (await run.list<Node>(resources.nodes)).map(({ metadata, spec }) => [metadata.name, spec?.podCIDR, spec?.podCIDRs])

  describe('after a write with an unknown outcome', () => {
    const [first, second] = ['10.0.0.0/24', '10.0.1.0/24']
    const create = async (name: string) => {
      await run.client.resource<Node>(resources.nodes).create({ metadata: { name } })
      await run.settled()
    }
    const assigned = async () => (await cidrs()).map(([, cidr]) => cidr)

    /** Creates the node "a" and fails its first patch. `deliver` lets that patch reach the server late. */
    async function start() {
      const clock = new VirtualClock()
      let deliver: (() => Promise<unknown>) | undefined
      run = await runTestControllers({
        clock,
        controllers: [nodeIpamController({ clusterCidrs: ['10.0.0.0/23'], serviceCidrs: [], maskSizeIpv4: 24, maskSizeIpv6: 64 })],
        through: (server) => ({
          request(request) {
            if (deliver || request.method !== 'PATCH') return server.request(request)
            deliver = () => server.request(request)
            return Promise.reject(new ConnectionError('connection reset'))
          },
          stream: (request) => server.stream(request),
          close: () => server.close(),
        }),
      })
      await create('a')
      await run.eventually(() => expect(deliver).toBeDefined())
      return { clock, deliver: () => deliver?.() }
    }

    it('gives the CIDR to no other node', async () => {
      const { deliver } = await start()
      for (const name of ['b', 'c']) await create(name)
      await deliver()
      expect(await assigned()).toEqual([first, second, undefined])
    })

    it('writes the same CIDR again', async () => {
      const { clock } = await start()
      await clock.advance(1_000)
      await run.eventually(async () => expect(await assigned()).toEqual([first]))
    })

    it('releases the CIDR when the node gets another one', async () => {
      await start()
      await run.client.resource(resources.nodes).patch('', 'a', { type: 'merge', body: { spec: { podCIDR: second } } })
      await run.settled()
      await create('b')
      expect(await assigned()).toEqual([second, first])
    })
  })

  it('allocates pod CIDRs, respects existing ones, and releases those of deleted nodes', async () => {
    run = await runTestControllers({
      controllers: [
        nodeIpamController({ clusterCidrs: ['10.0.0.0/23', 'fd00::/63'], serviceCidrs: [], maskSizeIpv4: 24, maskSizeIpv6: 64 }),
      ],
      prepare: async (client) => {
        const nodes = client.resource<Node>(resources.nodes)
        await nodes.create({ metadata: { name: 'b' }, spec: { podCIDR: '10.0.0.0/24', podCIDRs: ['10.0.0.0/24', 'fd00:0:0:1::/64'] } })
        await nodes.create({ metadata: { name: 'a' } })
      },
    })
    await run.eventually(async () =>
      expect(await cidrs()).toEqual([
        ['a', '10.0.1.0/24', ['10.0.1.0/24', 'fd00::/64']],
        ['b', '10.0.0.0/24', ['10.0.0.0/24', 'fd00:0:0:1::/64']],
      ]),
    )
    await run.client.resource<Node>(resources.nodes).create({ metadata: { name: 'c' } })
    await run.eventually(async () =>
      expect((await run.list<Event>(resources.events)).map(({ reason }) => reason)).toEqual(['CIDRNotAvailable']),
    )
    await run.client.resource(resources.nodes).delete('', 'b')
    await run.eventually(async () => expect((await cidrs())[1]).toEqual(['c', '10.0.0.0/24', ['10.0.0.0/24', 'fd00:0:0:1::/64']]))
  })
})
