import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { realClock } from '../real-clock.js'
import { GrpcClient } from './grpc-client.js'

test('a deadline goes out in whole milliseconds of at most eight digits, as "gRPC over HTTP/2" wants it', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-grpc-'))
  const socketPath = join(dir, 'socket')
  const seen: unknown[] = []
  const server = createServer().on('stream', (stream, headers) => {
    seen.push(headers['grpc-timeout'])
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
    stream.respond({ ':status': 200 }, { waitForTrailers: true })
    stream.end(Buffer.alloc(5))
  })
  await new Promise<void>((resolve) => server.listen(socketPath, resolve))
  const client = new GrpcClient({ clock: realClock(), socketPath })
  for (const timeoutMs of [20_000, 19_999.337, 2 ** 40]) await client.call('/s/m', new Uint8Array(), timeoutMs)
  expect(seen).toEqual(['20000m', '20000m', '99999999m'])
  client.close()
  await new Promise((resolve) => server.close(resolve))
  rmSync(dir, { recursive: true })
})

test('a server that is not there is named as gRPC does', async () => {
  const client = new GrpcClient({ clock: realClock(), socketPath: '/no/such.sock' })
  await expect(client.call('/s/m', new Uint8Array(), 1_000)).rejects.toThrow(
    'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix /no/such.sock: connect: no such file or directory"',
  )
  client.close()
})

test('a response that ends inside a message is an error, not a shorter message', async () => {
  const server = createServer().on('stream', (stream) => {
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
    stream.respond({ ':status': 200 }, { waitForTrailers: true })
    // The header announces four bytes, and two follow.
    stream.end(Buffer.from('00000000040801', 'hex'))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const client = new GrpcClient({ clock: realClock(), address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } })
  onTestFinished(() => {
    client.close()
    server.close()
  })
  await expect(client.call('/s/m', new Uint8Array(), 20_000)).rejects.toThrow(
    'Internal desc = the response is not exactly one complete message',
  )
  await expect(client.stream('/s/m', new Uint8Array())[Symbol.asyncIterator]().next()).rejects.toThrow('the stream ended inside a message')
})
