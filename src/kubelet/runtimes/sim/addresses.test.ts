import { expect, it } from 'vitest'
import { PodAddresses } from './addresses.js'

it('assigns pod IPs that are unique, reusable after release, and limited to the range', () => {
  const [addresses, cidrs] = [new PodAddresses(), ['10.1.2.0/29']]
  const all = Array.from({ length: 6 }, () => addresses.allocate(cidrs))
  expect(all).toEqual([...[2, 3, 4, 5, 6].map((last) => ({ ips: [`10.1.2.${last}`] })), { exhausted: '10.1.2.0/29' }])
  addresses.release(['10.1.2.4'])
  expect(addresses.allocate(cidrs)).toEqual({ ips: ['10.1.2.4'] })
})

it('skips the addresses of adopted pods in each family', () => {
  const [addresses, cidrs] = [new PodAddresses(), ['10.1.0.0/24', 'fd01::/64']]
  addresses.claim(['fd01::2', '10.1.0.2'])
  expect(addresses.allocate(cidrs)).toEqual({ ips: ['10.1.0.3', 'fd01::3'] })
})

it('keeps no address of one family if the other is exhausted', () => {
  const addresses = new PodAddresses()
  addresses.allocate(['10.1.0.0/30'])
  expect(addresses.allocate(['fd01::/126', '10.1.0.0/30'])).toEqual({ exhausted: '10.1.0.0/30' })
  expect(addresses.allocate(['fd01::/126'])).toEqual({ ips: ['fd01::2'] })
})

it('keeps an address from every range until its last holder releases it', () => {
  const addresses = new PodAddresses()
  addresses.allocate(['10.1.0.0/24'])
  addresses.claim(['10.1.0.2'])
  addresses.release(['10.1.0.2'])
  expect(addresses.allocate(['10.1.0.0/16'])).toEqual({ ips: ['10.1.0.3'] })
})
