import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { expect, test } from 'vitest'
import type { ByteStream } from '../runtime.js'
import { serveSpdyTunnel } from './streams.js'

test("tunnels SPDY through a WebSocket with kubectl's subprotocol name", async () => {
  const echo = async ({ incoming, write }: ByteStream) => {
    for await (const chunk of incoming) await write(chunk)
  }
  const server = createServer()
  server.on('upgrade', (message, socket, head) => {
    const refuse = () => expect.unreachable()
    void serveSpdyTunnel({ respond: refuse, stream: refuse, takeOver: () => ({ socket, head, message }) }, echo)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const protocol = 'SPDY/3.1+portforward.k8s.io'
  const headers = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
  }
  const asked = request({ host: '127.0.0.1', port, headers: { ...headers, 'sec-websocket-protocol': protocol } })
  const socket = await new Promise<Duplex>((resolve, reject) => {
    asked.once('upgrade', (response, stream) => {
      expect(response.headers['sec-websocket-protocol']).toBe(protocol)
      resolve(stream)
    })
    asked.once('response', ({ statusCode }) => reject(new Error(`HTTP ${statusCode}`)))
    asked.end()
  })
  // A binary message of two bytes, masked with zeros as a client's must be; the server's has no mask.
  socket.write(Buffer.from([0x82, 0x82, 0, 0, 0, 0, 7, 8]))
  const answer = await new Promise<Buffer>((resolve) => socket.once('data', resolve))
  expect([...answer]).toEqual([0x82, 2, 7, 8])
  socket.destroy()
  server.close()
})
