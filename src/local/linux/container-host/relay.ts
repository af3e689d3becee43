/**
 * Joins the network of a container host to the machine's loopback address without a cable: what connects on one side comes out on the other
 * through a Unix socket in the node's directory, which only its owner can enter.
 */
import { rmSync } from 'node:fs'
import { connect, createServer, type NetConnectOpts, type ListenOptions, type Socket } from 'node:net'

export interface Relay {
  /** The TCP port that it listens on. */
  readonly port?: number
  close(): void
}

/** Everything that connects to `from` is joined to a new connection to `to`. A Unix socket that is there already is replaced. */
export function relay(from: ListenOptions, to: NetConnectOpts): Promise<Relay> {
  return serveConnections(from, (client) => join(client, connect({ ...to, allowHalfOpen: true })))
}

export async function serveConnections(from: ListenOptions, serve: (client: Socket) => void): Promise<Relay> {
  if (from.path !== undefined) rmSync(from.path, { force: true })
  const open = new Set<Socket>()
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    open.add(client)
    client.once('close', () => open.delete(client))
    client.on('error', () => client.destroy())
    serve(client)
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(from, resolve)
  })
  const address = server.address()
  return {
    ...(typeof address === 'object' && address ? { port: address.port } : {}),
    close() {
      server.close()
      for (const client of open) client.destroy()
    },
  }
}

/** Bytes go both ways, and so does the end of either half; when one side breaks, the other is broken off. */
export function join(a: Socket, b: Socket): void {
  for (const [one, other] of [
    [a, b],
    [b, a],
  ] as const) {
    one.on('error', () => other.destroy())
    // After a normal end, the other side may still have bytes to send.
    one.once('close', () => (one.readableEnded ? other.destroySoon() : other.destroy()))
    one.pipe(other)
  }
}
