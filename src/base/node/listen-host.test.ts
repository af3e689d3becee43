import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { expect, it, onTestFinished } from 'vitest'
import { listenHost, unmappedAddress } from './listen-host.js'

const loopbacks = Object.values(networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .flatMap(({ address }) => (address === '127.0.0.1' || address === '::1' ? address : []))

it.each(loopbacks)('accepts a client at %s on the bind address 0.0.0.0', async (host) => {
  const server = createServer().listen(0, listenHost('0.0.0.0'))
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, host)
  const [[socket]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], unknown]
  expect(unmappedAddress(socket.remoteAddress ?? '')).toBe(host)
  for (const each of [client, socket]) each.destroy()
})

it('keeps any other bind address', () => {
  expect(listenHost('127.0.0.1')).toBe('127.0.0.1')
})
