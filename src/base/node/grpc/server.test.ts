import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client, compressionAlgorithms, credentials } from '@grpc/grpc-js'
import { expect, onTestFinished, test } from 'vitest'
import { socketUrl } from '../../local-socket.js'
import { isWindows } from '../../testdata/windows.js'
import { VirtualClock } from '../../virtual-clock.js'
import { Channel } from './channel.js'
import { messageBytesMax } from './listen.js'
import { serveGrpc, serveUnary } from './server.js'

test.skipIf(isWindows)(
  'serves methods on a private socket, reports failures, and closes its connections (needs Unix sockets)',
  async () => {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-grpc-'))
    const socketPath = join(dir, 'a b%41')
    writeFileSync(socketPath, 'stale')
    const echo = (request: Uint8Array) => {
      if (request.length === 0) throw new Error('the request is empty')
      return request
    }
    const server = await serveUnary(new Map([['/s/m', echo]]), socketPath)
    const channel = new Channel({ url: socketUrl(socketPath), clock: new VirtualClock() })
    onTestFinished(() => {
      channel.close()
      rmSync(dir, { recursive: true })
    })
    const call = (path: string, size: number) => channel.unary(path, new Uint8Array(size), 1_000)
    expect(statSync(socketPath).mode & 0o777).toBe(0o600)
    expect((await call('/s/m', 2 * 2 ** 20)).length).toBe(2 * 2 ** 20)
    await expect(call('/s/m', 0)).rejects.toMatchObject({ code: 2, message: 'the request is empty' })
    await expect(call('/s/other', 1)).rejects.toMatchObject({ code: 12 })
    await expect(call('/s/m', 2 * 2 ** 20 + 1)).rejects.toMatchObject({ code: 8 })
    await server.close()
    await expect(call('/s/m', 1)).rejects.toMatchObject({ code: 14 })
  },
)

test.each(['gzip', 'deflate'] as const)('accepts a request in %s, and limits its decompressed size', async (encoding) => {
  const same = (bytes: Buffer): Buffer => bytes
  const server = await serveGrpc(new Map([['/s/m', { unary: async (request: Buffer) => request }]]), { host: '127.0.0.1', port: 0 })
  const client = new Client(`127.0.0.1:${server.port}`, credentials.createInsecure(), {
    'grpc.default_compression_algorithm': compressionAlgorithms[encoding],
    'grpc.enable_http_proxy': 0,
  })
  onTestFinished(() => {
    client.close()
    return server.close()
  })
  const call = (request: Buffer): Promise<unknown> =>
    new Promise((resolve, reject) => {
      client.makeUnaryRequest('/s/m', same, same, request, (error, response) => (error ? reject(error) : resolve(response)))
    })

  expect(await call(Buffer.from('hello'))).toEqual(Buffer.from('hello'))
  await expect(call(Buffer.alloc(messageBytesMax + 1))).rejects.toMatchObject({
    code: 8,
    details: expect.stringContaining('decompression'),
  })
})
