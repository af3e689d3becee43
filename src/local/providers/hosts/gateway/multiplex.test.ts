import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { isWindows } from '../../../../base/testdata/windows.js'
import { commandStream } from '../../../engine/command-stream.js'
import { thisPlatform } from '../../../home/platform.js'
import { serveConnections } from '../../../relay.js'
import { demultiplex, Multiplexer } from './multiplex.js'

/** Does what socat does in a container. */
const socat = 'const s = net.connect(process.argv[1]).on("close", process.exit); process.stdin.pipe(s).pipe(process.stdout)'

/** Connects the two sides through a child process. The side that runs it is the one on the user's machine. */
async function link(direction: string, serve: (socket: Socket) => void, name = 'server') {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-link-'))
  const address = (socket: string) => thisPlatform().socketAddress(join(dir, socket))
  const multiplexer = new Multiplexer()
  const reachable = new Map([['server', address('server')]])
  let onTransport = (_: Socket) => {}
  const relays = await Promise.all([
    serveConnections({ path: address('server') }, serve),
    serveConnections({ path: address('transport') }, (socket) => onTransport(socket)),
    serveConnections({ path: address('entry') }, (client) => multiplexer.forward(client, name)),
  ])
  onTestFinished(() => {
    for (const each of [multiplexer, ...relays]) each.close()
    rmSync(dir, { recursive: true, force: true })
  })
  async function attach() {
    const near = commandStream([process.execPath, '-e', socat, address('transport')])
    const far = await new Promise<Socket>((resolve) => (onTransport = resolve))
    multiplexer.attach(direction === 'inbound' ? near : far)
    demultiplex(direction === 'inbound' ? far : near, reachable)
    return { near, far }
  }
  return { multiplexer, attach, ...(await attach()), dial: () => connect(address('entry')).on('error', () => undefined) }
}

const directions = ['inbound', 'outbound']
const echo = (socket: Socket) => socket.pipe(socket)
const closed = (socket: Socket) => new Promise((resolve) => socket.resume().once('close', resolve))

it.skipIf(isWindows).each(directions)('carries large %s transfers whole, past a half-close (needs Unix sockets)', async (direction) => {
  const { dial } = await link(direction, echo)
  const payloads = Array.from({ length: 4 }, () => randomBytes(3 * 2 ** 20))
  const results = await Promise.all(payloads.map(async (payload) => payload.equals(await buffer(dial().end(payload)))))
  expect(results).toEqual([true, true, true, true])
})

it.each(directions)('delivers the last %s bytes of a server that closes first', async (direction) => {
  const payload = randomBytes(3 * 2 ** 20)
  const { dial } = await link(direction, (socket) => socket.end(payload, () => socket.destroy()))
  expect(payload.equals(await buffer(dial()))).toBe(true)
})

it.each(directions)('closes %s connections when the container stops, and works again after it starts', async (direction) => {
  const { dial, near, far, attach, multiplexer } = await link(direction, echo)
  const client = dial()
  client.write('one')
  await once(client, 'data')
  far.destroy()
  await Promise.all([closed(client), once(near, 'close')])
  expect(multiplexer.isAttached).toBe(false)
  await attach()
  const next = dial()
  next.write('two')
  expect(String(await once(next, 'data'))).toBe('two')
})

it('reaches only the sockets that the other side offers', async () => {
  const { dial } = await link('outbound', (socket) => socket.end('secret'), '../server')
  const client = dial()
  await closed(client)
  expect(client.bytesRead).toBe(0)
})
