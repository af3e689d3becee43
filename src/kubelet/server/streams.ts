/** Serves exec, attach and port-forward over channels. SPDY port forwarding is passed to the runtime unparsed. */
import type { WebSocket } from 'ws'
import { drained, relay, type Wait, type Write, writerOf } from '../../base/node/backpressure.js'
import { Incoming } from '../incoming.js'
import type { ByteStream, ExitStatus } from '../runtime.js'
import { type ChannelSocket, type Channels, channel, messageBytesMax, relayMessages } from './channel-socket.js'
import type { ServerReply, ServerRequest } from './request.js'

const tunnelProtocol = 'SPDY/3.1+portforward.k8s.io'

/** Returns whether the client uses SPDY, either directly or tunneled through a WebSocket as kubectl does. */
export function usesSpdy(request: ServerRequest): boolean {
  const upgrade = request.headerValues('upgrade').join(',').toLowerCase()
  if (upgrade === 'spdy/3.1') return true
  return upgrade === 'websocket' && request.headerValues('sec-websocket-protocol').join(',').includes(tunnelProtocol)
}

/** Upgrades the connection and passes its raw SPDY bytes to `join`. */
export async function serveSpdyTunnel(reply: ServerReply, join: (connection: ByteStream) => Promise<void>): Promise<void> {
  if (!reply.takeOver)
    return reply.respond(400, { 'content-type': 'text/plain; charset=utf-8' }, [Buffer.from('Upgrade request required\n')])
  const { socket, head, message } = reply.takeOver()
  const incoming = new Incoming<Uint8Array>()
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  if (message.headers.upgrade?.toLowerCase() === 'websocket') {
    const { WebSocketServer } = await import('ws')
    const server = new WebSocketServer({ noServer: true, maxPayload: messageBytesMax, perMessageDeflate: false })
    // RFC 6455 forbids the slash in this subprotocol name and ws rejects it, so the header is handled here.
    delete message.headers['sec-websocket-protocol']
    server.on('headers', (lines) => lines.push(`Sec-WebSocket-Protocol: ${tunnelProtocol}`))
    const client = await new Promise<WebSocket>((resolve) => server.handleUpgrade(message, socket, Buffer.from(head), resolve))
    relayMessages(client, (data) => incoming.push(data))
    client.on('error', () => client.terminate())
    client.once('close', () => incoming.end())
    const write = (chunk: Uint8Array): Wait => {
      if (client.readyState === client.OPEN) client.send(chunk)
      return drained(socket)
    }
    await join({ incoming, write, closed, end: () => client.close(1000) }).catch(() => client.close(1011))
    incoming.end()
    return
  }
  socket.write(
    'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: portforward.k8s.io\r\n\r\n',
  )
  if (head.length > 0) void incoming.push(head)
  relay(socket, (chunk) => incoming.push(chunk))
  socket.on('error', () => socket.destroy())
  // An HTTP server leaves a connection half open when its client closes it.
  socket.once('end', () => socket.destroy())
  socket.once('close', () => incoming.end())
  await join({ incoming, write: writerOf(socket), closed, end: () => void socket.end() }).catch(() => socket.destroy())
  incoming.end()
}

export interface CommandStreams {
  readonly stdin: AsyncIterable<Uint8Array>
  readonly resizes: AsyncIterable<{ readonly width: number; readonly height: number }>
  stdout(chunk: Uint8Array): Wait
  stderr(chunk: Uint8Array): Wait
  readonly signal: AbortSignal
}

/** Runs a command on the socket's channels, reports its result and closes the socket. */
export async function serveCommand(socket: Channels, run: (streams: CommandStreams) => Promise<ExitStatus>): Promise<void> {
  const stdin = new Incoming<Uint8Array>()
  const resizes = new Incoming<{ width: number; height: number }>()
  const gone = new AbortController()
  socket.onMessage((from, payload) => {
    if (from === channel.stdin) return stdin.push(payload)
    if (from === channel.resize) void resizes.push(sizeOf(payload))
    else if (from === channel.close && payload[0] === channel.stdin) stdin.end()
  })
  socket.onClose(() => {
    gone.abort()
    stdin.end()
    resizes.end()
  })
  const streams: CommandStreams = {
    stdin,
    resizes,
    signal: gone.signal,
    stdout: (chunk) => socket.send(channel.stdout, chunk),
    stderr: (chunk) => socket.send(channel.stderr, chunk),
  }
  const status = await run(streams).then(statusOf, failureOf)
  // The connection may be paused for input that nothing will read, and closing it requires the client's answer.
  stdin.end()
  if (socket.takesStatus) await socket.send(channel.error, Buffer.from(JSON.stringify(status)))
  else if (status.message !== undefined) await socket.send(channel.error, Buffer.from(status.message))
  socket.close()
}

function sizeOf(payload: Buffer): { width: number; height: number } {
  try {
    const { Width = 0, Height = 0 } = JSON.parse(payload.toString()) as { Width?: number; Height?: number }
    return { width: Width, height: Height }
  } catch {
    return { width: 0, height: 0 }
  }
}

interface EndStatus {
  readonly metadata: object
  readonly status: 'Success' | 'Failure'
  readonly message?: string
  readonly reason?: string
  readonly code?: number
  readonly details?: object
}

/** The Status by which clients learn the exit code (remotecommand v4). */
function statusOf({ exitCode }: ExitStatus): EndStatus {
  if (exitCode === 0) return { metadata: {}, status: 'Success' }
  return {
    metadata: {},
    status: 'Failure',
    message: `command terminated with non-zero exit code: exit status ${exitCode}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  }
}

function failureOf(error: unknown): EndStatus {
  const message = error instanceof Error ? error.message : String(error)
  return { metadata: {}, status: 'Failure', message, reason: 'InternalError', code: 500 }
}

/** Forwards each port over a data channel and an error channel. Both start with the port number. */
export function servePorts(
  socket: ChannelSocket,
  ports: readonly number[],
  forward: (port: number, incoming: AsyncIterable<Uint8Array>, write: Write) => Promise<void>,
): void {
  const incoming = ports.map(() => new Incoming<Uint8Array>())
  socket.onMessage((from, payload) => (from % 2 === 0 ? incoming[from / 2]?.push(payload) : undefined))
  socket.onClose(() => {
    for (const one of incoming) one.end()
  })
  for (const [index, port] of ports.entries()) {
    const number = Buffer.from([port & 0xff, port >> 8])
    void socket.send(2 * index, number)
    void socket.send(2 * index + 1, number)
    const data = incoming[index] as Incoming<Uint8Array>
    void forward(port, data, (chunk) => socket.send(2 * index, chunk))
      .catch((error: unknown) => {
        const message = error instanceof Error ? error.message : String(error)
        void socket.send(2 * index + 1, Buffer.from(message))
        if (ports.length === 1) socket.close()
      })
      // Unread data for this port must not block the others.
      .then(() => data.end())
  }
}
