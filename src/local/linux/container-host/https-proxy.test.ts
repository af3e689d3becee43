import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { serveHttpsProxy } from './https-proxy.js'
import { type Relay, relay } from './relay.js'

describe('the egress of a container host', () => {
  let dir: string
  let server: Server
  let port: number
  const open: Relay[] = []
  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'quorate-proxy-'))
    server = createServer({ allowHalfOpen: true }, (client) => client.on('error', () => undefined).pipe(client))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    port = (server.address() as { port: number }).port
  })
  afterEach(() => {
    for (const each of open.splice(0)) each.close()
    server.close()
    rmSync(dir, { recursive: true })
  })

  /** Sends the text, and returns everything that the peer sends until it closes the connection. */
  function ask(path: string, text: string): Promise<string> {
    return new Promise((resolve, reject) => {
      let received = ''
      const socket = connect({ path, allowHalfOpen: true }, () => socket.end(text))
      socket.setEncoding('utf8').on('data', (chunk: string) => (received += chunk))
      socket.once('end', () => resolve(received))
      socket.once('error', reject)
    })
  }

  it('relays a socket to a port in both directions until it closes', async () => {
    const path = join(dir, 'a.sock')
    open.push(await relay({ path }, { host: '127.0.0.1', port }))
    expect(await ask(path, 'x'.repeat(200_000))).toHaveLength(200_000)
  })

  it('blocks the loopback address of the machine', async () => {
    const path = join(dir, 'b.sock')
    open.push(await serveHttpsProxy({ socket: path, parent: undefined, logger: silentLogger }))
    for (const host of ['127.0.0.1', 'localhost', '[::1]', '0.0.0.0'])
      expect(await ask(path, `CONNECT ${host}:${port} HTTP/1.1\r\nHost: x\r\n\r\n`)).toMatch(/^HTTP\/1.1 502/)
    expect(await ask(path, 'GET http://example.com/ HTTP/1.1\r\nHost: x\r\n\r\n')).toMatch(/^HTTP\/1.1 405/)
  })

  it("forwards everything to the machine's proxy if it has one", async () => {
    const path = join(dir, 'c.sock')
    open.push(await serveHttpsProxy({ socket: path, parent: `http://127.0.0.1:${port}`, logger: silentLogger }))
    expect(await ask(path, 'CONNECT example.com:443')).toBe('CONNECT example.com:443')
  })
})
