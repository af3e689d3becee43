/** DNS over UDP and TCP on one address. */
import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, isIPv6, type Server, type Socket } from 'node:net'
import { QuorateError } from '../../base/errors.js'
import { unmappedAddress } from '../../base/node/listen-host.js'
import { listenErrorText } from '../../base/node/system-errors.js'
import { framed, unframer } from './framing.js'
import type { Listening, Serve } from './network.js'

/** A connection that is idle for this long is closed (RFC 7766, 6.2.3). */
const idleMs = 10_000
/** The maximum number of concurrent queries on one connection. Additional queries wait in the socket. */
const pipelineMax = 64
const connectionsMax = 2_000
/** Reading pauses while more response bytes than this are unsent. */
const unsentBytesMax = 256 * 1024
const receiveBufferBytes = 2 ** 21

export async function listenDns(host: string, port: number, serve: Serve): Promise<Listening> {
  // With port 0, the chosen UDP port may be in use for TCP, so try again.
  for (let attempt = 0; ; attempt++) {
    const udp = await bindUdp(host, port)
    const bound = udp.address().port
    try {
      const tcp = await listenTcp(host, bound, serve)
      receive(udp, serve)
      return { port: bound, close: () => close(udp, tcp) }
    } catch (error) {
      await new Promise<void>((resolve) => void udp.close(() => resolve()))
      if (port !== 0 || attempt >= 20) throw error
    }
  }
}

async function bindUdp(host: string, port: number): Promise<UdpSocket> {
  // Use one dual-stack socket if the host supports IPv6.
  const families = host === '' ? (['udp6', 'udp4'] as const) : ([isIPv6(host) ? 'udp6' : 'udp4'] as const)
  for (const [at, type] of families.entries()) {
    const lookup = (address: string, _: unknown, callback: (error: null, address: string, family: number) => void) =>
      callback(null, address, type === 'udp6' ? 6 : 4)
    // Destinations are always IP addresses. The default lookup would delay each response by an event loop turn.
    const socket = createSocket({ type, lookup: lookup as never })
    try {
      const listening = once(socket, 'listening')
      socket.bind(port, host === '' ? (type === 'udp6' ? '::' : '0.0.0.0') : host)
      await listening
      try {
        socket.setRecvBufferSize(receiveBufferBytes)
      } catch {
        // The system's default size is sufficient.
      }
      return socket
    } catch (error) {
      socket.close()
      const { code } = error as NodeJS.ErrnoException
      if (at + 1 < families.length && (code === 'EAFNOSUPPORT' || code === 'EADDRNOTAVAIL')) continue
      throw listenError('udp', host, port, error)
    }
  }
  throw new Error('assertion failed: at least one IP family must be tried')
}

function receive(socket: UdpSocket, serve: Serve): void {
  // Ignore the errors of single packets, such as a closed client port.
  socket.on('error', () => undefined)
  socket.on('message', (bytes, { address, port }) => {
    const client = { transport: 'udp' as const, address: unmappedAddress(address), port }
    serve(bytes, client, (reply) => {
      try {
        socket.send(reply, port, address)
      } catch {
        // The socket has been closed in the meantime.
      }
    })
  })
}

const ignore = () => undefined

async function listenTcp(host: string, port: number, serve: Serve): Promise<{ server: Server; sockets: Set<Socket> }> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => {
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket))
    serveConnection(socket, serve)
  })
  server.maxConnections = connectionsMax
  const listening = once(server, 'listening')
  server.listen({ port, ...(host === '' ? {} : { host }) })
  await listening.catch((error: unknown) => {
    throw listenError('tcp', host, port, error)
  })
  server.on('error', ignore)
  return { server, sockets }
}

function serveConnection(socket: Socket, serve: Serve): void {
  const client = { transport: 'tcp' as const, address: unmappedAddress(socket.remoteAddress ?? ''), port: socket.remotePort ?? 0 }
  let open = 0
  socket.setNoDelay(true)
  socket.setTimeout(idleMs, () => socket.destroy())
  socket.on('error', () => socket.destroy())
  const flow = () => {
    if (open >= pipelineMax || socket.writableLength > unsentBytesMax) socket.pause()
    else if (socket.isPaused()) socket.resume()
  }
  socket.on('drain', flow)
  socket.on(
    'data',
    unframer((bytes) => {
      open++
      const willReply = serve(bytes, client, (reply) => {
        open--
        if (socket.writable) socket.write(framed(reply))
        flow()
      })
      if (!willReply) open--
      flow()
    }),
  )
}

async function close(udp: UdpSocket, { server, sockets }: { server: Server; sockets: Set<Socket> }): Promise<void> {
  const closed = Promise.all([
    new Promise<void>((resolve) => void udp.close(() => resolve())),
    new Promise<void>((resolve) => void server.close(() => resolve())),
  ])
  for (const socket of sockets) socket.destroy()
  await closed
}

export function listenError(protocol: 'tcp' | 'udp', host: string, port: number, error: unknown): QuorateError {
  return new QuorateError('ListenFailed', listenErrorText(error, host, port, protocol), { cause: error })
}
