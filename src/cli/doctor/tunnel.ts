/** Forwards a loopback port through a program such as `ssh -W`. It carries TLS unchanged, so it grants no access of its own. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { spawn } from '../../base/node/child-process.js'

const connectionsMax = 8

export interface Tunnel {
  readonly port: number
  close(): void
}

/** Starts the program for each connection, with that connection as its standard input and output. */
export async function openTunnel([program = '', ...args]: readonly string[]): Promise<Tunnel> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'ignore'] })
    sockets.add(socket)
    for (const part of [socket, child, child.stdin]) part.on('error', () => socket.destroy())
    socket.once('close', () => {
      sockets.delete(socket)
      child.stdin.destroy()
      child.stdout.destroy()
      child.kill()
    })
    child.stdout.pipe(socket).pipe(child.stdin)
  })
  server.maxConnections = connectionsMax
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
