import { once } from 'node:events'
import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import type { Writable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { describe, expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createCa } from '../../pki/certificates.js'
import { ConnectionError, TimedOut } from '../client.js'
import { gzipTransport } from '../https/gzip-transport.js'
import { accessOf } from './access.js'
import type { Cluster } from './config.js'
import { commandTransport } from './connect.js'

type Response = Writable & { setHeader(name: string, value: string): void }

const pair = await createCa('test', { nowMs: Date.now() })
const text = 'a long list '.repeat(10_000)
const get = { method: 'GET', path: '/list' } as const

function sendGzip(response: Response, body: Buffer = gzipSync(text)): void {
  response.setHeader('content-encoding', 'gzip')
  response.end(body)
}

describe.each(['HTTP/2', 'HTTP/1.1', 'a proxy'])('the transport of a command over %s', (route) => {
  async function serve(respond: (response: Response) => void, settings: Cluster = {}) {
    const server = route === 'HTTP/2' ? createSecureServer(pair) : createServer()
    /** The Accept-Encoding header of each request. */
    const encodings: unknown[] = []
    server.on('request', ({ headers }: { headers: Record<string, unknown> }, response: Response) => {
      encodings.push(headers['accept-encoding'])
      respond(response)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `${route === 'HTTP/2' ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`
    const cluster = { server: url, 'insecure-skip-tls-verify': true, 'proxy-url': route === 'a proxy' ? url : undefined, ...settings }
    const entry = <T>(value: T) => [{ name: 'test', source: 'config', value }]
    const access = accessOf({
      sources: [],
      currentContext: 'test',
      clusters: entry(cluster),
      contexts: entry({ cluster: 'test' }),
      users: [],
    })
    const clock = new VirtualClock()
    const transport = commandTransport(access, { clock, random: realRandom(), logger: silentLogger, resolvePath: (path) => path })
    onTestFinished(async () => {
      await transport.close()
      server.close()
    })
    return { transport, encodings, clock, server }
  }

  it('requests and decompresses gzip', async () => {
    const { transport, encodings } = await serve(sendGzip)
    const { headers, body } = await transport.request(get)
    expect([encodings, headers['content-encoding'], Buffer.from(body).toString()]).toEqual([['gzip'], undefined, text])
  })

  it('honors disable-compression', async () => {
    const { transport, encodings } = await serve((response) => response.end(), { 'disable-compression': true })
    await transport.request(get)
    expect(encodings).toEqual([undefined])
  })

  it('rejects truncated gzip', async () => {
    const { transport } = await serve((response) => sendGzip(response, gzipSync(text).subarray(0, 100)))
    await expect(transport.request(get)).rejects.toThrow('cannot decompress the response: unexpected end of file')
  })

  it('bounds the decompressed size', async () => {
    const { transport } = await serve(sendGzip, { 'disable-compression': true })
    await expect(gzipTransport(transport, 1_000).request(get)).rejects.toThrow('it is larger than 1000 bytes')
  })

  it('throws TimedOut without repeating the request', async () => {
    const { transport, encodings, clock, server } = await serve((response) => response.write('{'))
    const failed = expect(transport.request({ ...get, timeoutMs: 1_000 })).rejects.toBeInstanceOf(TimedOut)
    await once(server, 'request')
    await clock.advance(1_000)
    await failed
    expect(encodings).toHaveLength(1)
  })

  it('repeats a GET whose response breaks off, and does not call that a timeout', async () => {
    const { transport, encodings } = await serve((response) => response.write('{', () => response.destroy(new Error('reset'))))
    await expect(transport.request(get)).rejects.toSatisfy((error) => error instanceof ConnectionError && !(error instanceof TimedOut))
    expect(encodings).toHaveLength(2)
  })
})
