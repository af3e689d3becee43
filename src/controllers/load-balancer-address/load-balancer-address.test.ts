import { expect, it, onTestFinished } from 'vitest'
import { parseCidr } from '../../api/ip.js'
import type { Event, Service, ServiceSpec } from '../../api/types/core-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers } from '../testdata/run.js'
import { loadBalancerAddressController } from './load-balancer-address.js'

async function start(range: string) {
  const clock = new VirtualClock()
  const running = await runTestControllers({ controllers: [loadBalancerAddressController(parseCidr(range)!)], clock })
  onTestFinished(() => running.stop())
  const services = running.client.resource<Service>(resources.services)
  const create = (name: string, spec: ServiceSpec = {}) =>
    services.create({ metadata: { namespace: 'default', name }, spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec } })
  const addressesOf = async (...names: string[]) => {
    await running.settled()
    return Promise.all(names.map(async (name) => (await services.get('default', name)).status?.loadBalancer?.ingress?.[0]?.ip))
  }
  const warnings = async () =>
    (await running.list<Event>(resources.events)).flatMap(({ type, reason }) => (type === 'Warning' ? reason : []))
  return { clock, services, create, addressesOf, warnings }
}

it('gives Services that are created together different addresses, and skips those of another implementation', async () => {
  const { create, addressesOf } = await start('192.0.2.0/24')
  await Promise.all([create('a'), create('b'), create('c'), create('own', { loadBalancerClass: 'example.com/lb' })])
  await create('inner', { type: 'NodePort' })
  expect((await addressesOf('a', 'b', 'c')).toSorted()).toEqual(['192.0.2.1', '192.0.2.2', '192.0.2.3'])
  expect(await addressesOf('own', 'inner')).toEqual([undefined, undefined])
})

it('honors loadBalancerIP if it is free and in the range, and warns otherwise', async () => {
  const { create, addressesOf, warnings } = await start('192.0.2.0/24')
  await create('first', { loadBalancerIP: '192.0.2.9' })
  await create('second', { loadBalancerIP: '192.0.2.9' })
  await create('outside', { loadBalancerIP: '203.0.113.1' })
  expect(await addressesOf('first', 'second', 'outside')).toEqual(['192.0.2.9', '192.0.2.1', '192.0.2.2'])
  expect(await warnings()).toEqual(['AddressUnavailable', 'AddressUnavailable'])
})

it('reports a full range, and reuses the address of a deleted Service', async () => {
  const { clock, services, create, addressesOf, warnings } = await start('192.0.2.0/30')
  for (const name of ['a', 'b', 'c']) await create(name)
  expect(await addressesOf('a', 'c')).toEqual(['192.0.2.1', undefined])
  expect(await warnings()).toContain('SyncLoadBalancerFailed')
  await services.delete('default', 'a')
  await addressesOf()
  await clock.advance(1_000)
  expect(await addressesOf('c')).toEqual(['192.0.2.1'])
})

it('leaves a Service to another implementation that keeps removing its address, but serves a new one of that name', async () => {
  const { services, create, addressesOf } = await start('192.0.2.0/24')
  await create('a')
  const addresses = []
  for (let round = 0; round < 4; round++) {
    addresses.push(...(await addressesOf('a')))
    await services.updateStatus({ ...(await services.get('default', 'a')), status: {} })
  }
  expect(addresses).toEqual(['192.0.2.1', '192.0.2.1', '192.0.2.1', undefined])
  await services.delete('default', 'a')
  await create('a')
  expect(await addressesOf('a')).toEqual(['192.0.2.1'])
})

it('assigns an address each time that a Service becomes a LoadBalancer again', async () => {
  const { services, create, addressesOf } = await start('192.0.2.0/24')
  await create('a')
  for (let round = 0; round < 4; round++)
    for (const type of ['NodePort', 'LoadBalancer']) {
      await addressesOf()
      const service = await services.get('default', 'a')
      await services.update({ ...service, spec: { ...service.spec, type } })
    }
  expect(await addressesOf('a')).toEqual(['192.0.2.1'])
})

it('shares a range of one address', async () => {
  const { create, addressesOf } = await start('127.0.0.1/32')
  for (const name of ['a', 'b']) await create(name)
  expect(await addressesOf('a', 'b')).toEqual(['127.0.0.1', '127.0.0.1'])
})

it.each([
  ['127.100.0.0/16', 'VIP', []],
  ['127.0.0.1/32', 'Proxy', ['LocalhostAddress']],
  ['192.0.2.0/24', 'Proxy', []],
])('gives an address of %s the mode %s, with the warnings %j', async (range, ipMode, reasons) => {
  const { services, create, addressesOf, warnings } = await start(range)
  await create('a')
  await addressesOf()
  expect((await services.get('default', 'a')).status?.loadBalancer?.ingress).toMatchObject([{ ipMode }])
  expect(await warnings()).toEqual(reasons)
})
