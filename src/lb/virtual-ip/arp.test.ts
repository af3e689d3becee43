import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { expect, it, onTestFinished } from 'vitest'
import { type Cidr, parseCidr } from '../../api/ip.js'
import { seededRandom } from '../../base/random.js'
import { announcementTargets, sendDatagrams } from './arp.js'

it.each([
  ['10.0.0.0/24', 0, '10.0.0.1'],
  ['10.0.0.0/24', 0.999, '10.0.0.254'],
  ['10.0.0.4/31', 0.999, '10.0.0.5'],
])('an announcement in %s with the random number %d contacts the first address and %s', (cidr, draw, neighbor) => {
  const targets = announcementTargets(parseCidr(cidr) as Cidr, { ...seededRandom(1), next: () => draw })
  expect(targets).toEqual([cidr.split('/')[0], neighbor, neighbor, neighbor])
})

it('sending reports whether any datagram left, and fails from an address that the host lacks', async () => {
  const receiver = createSocket('udp4').bind(0, '127.0.0.1')
  onTestFinished(() => void receiver.close())
  await once(receiver, 'listening')
  const { port } = receiver.address()
  const received = once(receiver, 'message')
  // An IPv4 socket cannot send to an IPv6 address.
  expect(await sendDatagrams('127.0.0.1', ['::1'], port)).toBe(false)
  expect(await sendDatagrams('127.0.0.1', ['::1', '127.0.0.1'], port)).toBe(true)
  const [, sender] = await received
  // The sender's port is free again.
  const successor = createSocket('udp4').bind(sender.port, '127.0.0.1')
  onTestFinished(() => void successor.close())
  await once(successor, 'listening')
  await expect(sendDatagrams('192.0.2.1', ['127.0.0.1'], port)).rejects.toMatchObject({ code: 'EADDRNOTAVAIL' })
})
