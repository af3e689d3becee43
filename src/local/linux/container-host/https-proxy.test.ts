import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { realClock } from '../../../base/real-clock.js'
import { type Proxy, serveHttpProxy, serveSocksProxy } from '../../../client/https/testdata/front-ends.js'
import { proxySettingsOf, serveHttpsProxy } from './https-proxy.js'
import { type Relay, relay } from '../../relay.js'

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
    open.push(await serveHttpsProxy({ socket: path, settings: {}, clock: realClock(), logger: silentLogger }))
    for (const host of ['127.0.0.1', 'localhost', '[::1]', '0.0.0.0'])
      expect(await ask(path, `CONNECT ${host}:${port} HTTP/1.1\r\nHost: x\r\n\r\n`)).toMatch(/^HTTP\/1.1 502/)
    expect(await ask(path, 'GET http://example.com/ HTTP/1.1\r\nHost: x\r\n\r\n')).toMatch(/^HTTP\/1.1 405/)
  })

  /** Requests a tunnel to the echo server's port on `host`, and sends "hello" through it. */
  async function pull(parent: Proxy, env: NodeJS.ProcessEnv, host = 'images.test'): Promise<string> {
    const socket = join(dir, 'c.sock')
    open.push({ close: parent.stop })
    open.push(await serveHttpsProxy({ socket, settings: proxySettingsOf(env), clock: realClock(), logger: silentLogger }))
    const client = connect(socket).setEncoding('utf8')
    client.write(`CONNECT ${host}:${port} HTTP/1.1\r\nHost: x\r\n\r\nhello`)
    let received = ''
    for await (const chunk of client) {
      received += chunk
      if (received.endsWith('hello')) break
    }
    return received
  }

  it.each(['http://', '', 'socks5://'])("logs in to the machine's proxy with the scheme %j", async (scheme) => {
    const parent = await (scheme === 'socks5://' ? serveSocksProxy('ada:p@ss') : serveHttpProxy({ login: 'ada:p@ss' }))
    expect(await pull(parent, { https_proxy: `${scheme}ada:p%40ss@127.0.0.1:${parent.port}` })).toMatch(/^HTTP\/1.1 200 .*hello$/s)
    expect(parent.targets).toEqual([`images.test:${port}`])
  })

  it('reports a rejected login without the password', async () => {
    const parent = await serveHttpProxy({ login: 'ada:right' })
    const response = await pull(parent, { HTTPS_PROXY: `http://ada:hunter2@127.0.0.1:${parent.port}` })
    expect(response).toMatch(/^HTTP\/1.1 502 .*407 \(authentication required\)/)
    expect(response).not.toContain('hunter2')
  })

  it("bypasses the machine's proxy for NO_PROXY, and still blocks local addresses", async () => {
    const parent = await serveHttpProxy()
    // Unlike 127.0.0.1, this address would be proxied without NO_PROXY.
    const response = await pull(parent, { HTTPS_PROXY: `http://127.0.0.1:${parent.port}`, no_proxy: '0.0.0.0/8' }, '0.0.0.0')
    expect(response).toMatch(/^HTTP\/1.1 502 .*local address/)
    expect(parent.targets).toEqual([])
  })
})
