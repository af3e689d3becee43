import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { silentLogger } from '../base/logger.js'
import { realClock } from '../base/real-clock.js'
import { type Backend, type Balancer, startBalancer } from './balancer.js'

const ended: (() => unknown)[] = []
afterEach(async () => {
  for (const end of ended.splice(0)) await end()
})

/** A backend that answers every chunk with its name and the chunk. */
async function backend(name: string): Promise<Backend & { server: Server; sockets: Set<Socket> }> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('data', (chunk) => socket.write(`${name}:${chunk.toString()}`))
    socket.on('error', () => undefined)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  ended.push(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  return { name, host: '127.0.0.1', port: (server.address() as AddressInfo).port, server, sockets }
}

/** Call it only once the balancer listens. Otherwise the balancer can get the freed port and forward to itself. */
function kill({ server, sockets }: { server: Server; sockets: Set<Socket> }): void {
  server.close()
  for (const socket of sockets) socket.destroy()
}

interface Troubles {
  readonly sick?: Set<string>
  readonly leaving?: Set<string>
  /** The backends whose hosts are powered off. */
  readonly dark?: Set<string>
}

async function balance(backends: readonly Backend[], troubles: Troubles = {}): Promise<Balancer> {
  const { sick = new Set(), leaving = new Set(), dark = new Set() } = troubles
  const balancer = await startBalancer({
    host: '127.0.0.1',
    port: 0,
    backends,
    clock: realClock(),
    logger: silentLogger,
    healthOf: async ({ name }, signal) => {
      if (dark.has(name)) await once(signal, 'abort')
      signal.throwIfAborted()
      return leaving.has(name) ? 'leaving' : sick.has(name) ? 'failing' : 'ready'
    },
    isReachable: async ({ name }) => !dark.has(name),
    limits: { checkEveryMs: 5, backendWaitMs: 50, probeAfterMs: 50 },
  })
  ended.push(() => balancer.close())
  return balancer
}

async function ask({ port }: Balancer, text: string): Promise<{ answer: string; socket: Socket }> {
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => undefined)
  ended.push(() => socket.destroy())
  socket.write(text)
  const [chunk] = (await once(socket, 'data')) as [Buffer]
  return { answer: chunk.toString(), socket }
}

describe('the load balancer', () => {
  it('spreads connections over the backends', async () => {
    const balancer = await balance([await backend('a'), await backend('b')])
    const answers = [await ask(balancer, 'x'), await ask(balancer, 'x')].map(({ answer }) => answer)
    expect(answers.toSorted()).toEqual(['a:x', 'b:x'])
  })

  it('skips a dead backend within the same connection attempt', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const balancer = await balance([a, b])
    kill(a)
    const answers = await Promise.all([1, 2, 3].map(() => ask(balancer, 'x')))
    expect(answers.map(({ answer }) => answer)).toEqual(['b:x', 'b:x', 'b:x'])
  })

  it('closes the connections of a hung backend, and uses it again once it is healthy', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const sick = new Set<string>()
    const balancer = await balance([a, b], { sick })
    const { answer, socket } = await ask(balancer, 'x')
    const name = answer.slice(0, 1)
    const closed = once(socket, 'close')
    sick.add(name)
    await closed
    expect(balancer.health()[name]).toBe(false)
    expect((await ask(balancer, 'y')).answer).not.toBe(`${name}:y`)
    sick.clear()
    await vi.waitFor(() => expect(balancer.health()[name]).toBe(true), { interval: 2 })
  })

  it('closes the connections of an unreachable host after its first failed check', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const dark = new Set<string>()
    const balancer = await balance([a, b], { dark })
    const { answer, socket } = await ask(balancer, 'x')
    const closed = once(socket, 'close')
    dark.add(answer.slice(0, 1))
    await closed
    expect(balancer.health()[answer.slice(0, 1)]).toBe(false)
  })

  it('keeps the connections of a backend that is shutting down, and sends it no new ones', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const leaving = new Set<string>()
    const balancer = await balance([a, b], { leaving })
    const { answer, socket } = await ask(balancer, 'x')
    const name = answer.slice(0, 1)
    leaving.add(name)
    await vi.waitFor(() => expect(balancer.health()[name]).toBe(false), { interval: 2 })
    const others = await Promise.all([1, 2, 3].map(() => ask(balancer, 'y')))
    expect(others.some((other) => other.answer.startsWith(name))).toBe(false)
    socket.write('z')
    const [chunk] = (await once(socket, 'data')) as [Buffer]
    expect(chunk.toString()).toBe(`${name}:z`)
  })

  it("replays the client's data to the next backend if one closes without responding", async () => {
    const mute = createServer((socket) => void socket.once('data', () => socket.resetAndDestroy()))
    mute.listen(0, '127.0.0.1')
    await once(mute, 'listening')
    ended.push(() => mute.close())
    const port = (mute.address() as AddressInfo).port
    const balancer = await balance([{ name: 'mute', host: '127.0.0.1', port }, await backend('b')])
    const { answer, socket } = await ask(balancer, 'x')
    expect(answer).toBe('b:x')
    socket.write('y')
    expect(((await once(socket, 'data')) as [Buffer])[0].toString()).toBe('b:y')
  })

  it('tries every backend when no check succeeds', async () => {
    const balancer = await balance([await backend('a')], { sick: new Set(['a']) })
    await vi.waitFor(() => expect(balancer.health()).toEqual({ a: false }), { interval: 2 })
    const socket = connect(balancer.port, '127.0.0.1')
    ended.push(() => socket.destroy())
    await once(socket, 'connect')
    expect(socket.destroyed).toBe(false)
  })

  it('leaves connections alone when every backend fails its checks', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const sick = new Set<string>()
    const balancer = await balance([a, b], { sick })
    const { answer, socket } = await ask(balancer, 'x')
    sick.add('a').add('b')
    await vi.waitFor(() => expect(balancer.health()).toEqual({ a: false, b: false }), { interval: 2 })
    socket.write('y')
    const [chunk] = (await once(socket, 'data')) as [Buffer]
    expect(chunk.toString()).toBe(`${answer.slice(0, 1)}:y`)
  })

  it('keeps a client waiting for a backend that is only starting', async () => {
    const a = await backend('a')
    const balancer = await balance([a])
    kill(a)
    const answered = ask(balancer, 'x')
    a.server.listen(a.port, '127.0.0.1')
    expect((await answered).answer).toBe('a:x')
  })

  it('closes a connection that no backend accepts', async () => {
    const a = await backend('a')
    const balancer = await balance([a], { sick: new Set(['a']) })
    kill(a)
    const socket = connect(balancer.port, '127.0.0.1')
    socket.on('error', () => undefined)
    await once(socket, 'close')
    await vi.waitFor(() => expect(balancer.health()).toEqual({ a: false }), { interval: 2 })
  })

  it('adds new backends, and drains removed ones', async () => {
    const [a, b] = [await backend('a'), await backend('b')]
    const balancer = await balance([a])
    const { socket } = await ask(balancer, 'x')
    balancer.setBackends([b])
    expect(balancer.health()).toEqual({ b: true })
    expect((await ask(balancer, 'x')).answer).toBe('b:x')
    socket.write('y')
    const [chunk] = (await once(socket, 'data')) as [Buffer]
    expect(chunk.toString()).toBe('a:y')
    balancer.setBackends([a, b])
    expect(balancer.health()).toEqual({ a: true, b: true })
  })
})
