/**
 * A TCP proxy on loopback that adds latency and limits bandwidth. In each direction, all connections share one first-in, first-out queue,
 * as they do in a router. It never loses data, and has no slow start.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setTimeout } from 'node:timers/promises'

export interface LinkShape {
  readonly roundTripMs: number
  readonly bitsPerSecond: number
}

export interface SlowLink {
  readonly port: number
  /** Returns the number of bytes that the server has sent so far. */
  downloadedBytes(): number
  close(): void
}

/** The data that one connection can have in the queue, which is the default limit of a TCP send buffer on Linux. */
const windowBytes = 4 * 2 ** 20

class Direction {
  bytes = 0
  readonly #shape: LinkShape
  #idleAtMs = 0

  constructor(shape: LinkShape) {
    this.#shape = shape
  }

  forward(from: Socket, to: Socket): void {
    let queuedBytes = 0
    let delivered = Promise.resolve()
    const send = (bytes: number, deliver: () => void): void => {
      const arrivalMs = this.#enqueue(bytes)
      delivered = delivered.then(async () => {
        if (arrivalMs > performance.now()) await setTimeout(arrivalMs - performance.now())
        deliver()
      })
    }
    from.on('data', (chunk: Buffer) => {
      queuedBytes += chunk.length
      if (queuedBytes >= windowBytes) from.pause()
      send(chunk.length, () =>
        to.write(chunk, () => {
          queuedBytes -= chunk.length
          if (queuedBytes < windowBytes) from.resume()
        }),
      )
    })
    from.once('close', () => send(0, () => to.destroySoon()))
  }

  /** Returns the time at which the bytes arrive. */
  #enqueue(bytes: number): number {
    this.bytes += bytes
    this.#idleAtMs = Math.max(this.#idleAtMs, performance.now()) + (bytes * 8 * 1000) / this.#shape.bitsPerSecond
    return this.#idleAtMs + this.#shape.roundTripMs / 2
  }
}

/** Returns a proxy for the server at `serverPort` of 127.0.0.1. */
export async function openSlowLink(serverPort: number, shape: LinkShape): Promise<SlowLink> {
  const [up, down] = [new Direction(shape), new Direction(shape)]
  const sockets = new Set<Socket>()
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: serverPort, noDelay: true })
    for (const socket of [client, server]) {
      sockets.add(socket)
      // A close event follows every error.
      socket.on('error', () => undefined).once('close', () => sockets.delete(socket))
    }
    down.forward(server, client)
    // The TCP handshake takes one round trip.
    void setTimeout(shape.roundTripMs).then(() => (client.destroyed ? server.destroy() : up.forward(client, server)))
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (proxy.address() as AddressInfo).port,
    downloadedBytes: () => down.bytes,
    close() {
      proxy.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
