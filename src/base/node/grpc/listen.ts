/** Binds a gRPC server to its address, and closes it together with its connections. */
import { chmodSync, mkdirSync, rmSync } from 'node:fs'
import type { Server, Socket } from 'node:net'
import { dirname } from 'node:path'
import { isPipe } from '../../local-socket.js'

export type ListenAddress =
  | { readonly path: string }
  | {
      readonly host: string
      readonly port: number
      /** With `ca`, clients must present a certificate that this CA signed. */
      readonly tls?: { readonly cert: string; readonly key: string; readonly ca?: string }
    }

export interface GrpcServer {
  readonly port: number | undefined
  close(): Promise<void>
}

/** The largest request message that a server accepts. It is etcd's limit: a request of 1.5 MiB and 512 KiB of overhead. */
export const messageBytesMax = 2 * 2 ** 20

/** Replaces an existing socket file, so the caller must ensure that no other process uses it. Only the owner can connect to the new one. */
export async function listen(server: Server, address: ListenAddress): Promise<GrpcServer> {
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
  })
  const file = 'path' in address && !isPipe(address.path) ? address.path : undefined
  if (file) {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    rmSync(file, { force: true })
  }
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    if ('path' in address) server.listen(address.path, resolve)
    else server.listen(address.port, address.host, resolve)
  })
  if (file) chmodSync(file, 0o600)
  const bound = server.address()
  return {
    port: typeof bound === 'object' && bound ? bound.port : undefined,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        for (const socket of sockets) socket.destroy()
      }),
  }
}
