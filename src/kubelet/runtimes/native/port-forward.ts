/** Forwards ports to pods that share the host's network. */
import { connect } from 'node:net'
import { Duplex } from 'node:stream'
import { messageOf } from '../../../base/errors.js'
import { Incoming } from '../../incoming.js'
import { type ByteStream, RuntimeError } from '../../runtime.js'
import { SpdyConnection, type SpdyStream } from '../cri/streaming/spdy.js'

/** Pipes a connection to a loopback port. Resolves when both directions have closed. */
export async function forwardPort(port: number, connection: ByteStream): Promise<void> {
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true })
  await new Promise<void>((resolve, reject) => {
    socket.once('connect', resolve)
    socket.once('error', (error) => reject(new RuntimeError('PortForwardError', `cannot connect to port ${port}: ${error.message}`)))
  }).catch((error: unknown) => {
    connection.end()
    throw error
  })
  socket.on('error', () => socket.destroy())
  socket.on('data', (chunk) => connection.write(chunk))
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  feed(connection.incoming, socket).catch(() => socket.destroy())
  await closed
  connection.end()
}

/** Copies a stream with backpressure. */
export async function feed(from: AsyncIterable<Uint8Array> | undefined, to: NodeJS.WritableStream): Promise<void> {
  for await (const chunk of from ?? []) if (!to.write(chunk)) await new Promise((resolve) => to.once('drain', resolve))
  to.end()
}

/**
 * Serves portforward.k8s.io over SPDY. Each connection has a data stream and an error stream with the same `requestid`. Resolves when the
 * client disconnects.
 */
export async function forwardStreams({ incoming, write, end }: ByteStream): Promise<void> {
  const errors = new Map<string, SpdyStream>()
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk: Uint8Array, _encoding, done) => {
      write(chunk)
      done()
    },
  })
  const connection = new SpdyConnection(socket, new Uint8Array(), (headers, stream) => {
    const request = headers.get('requestid') ?? ''
    if (headers.get('streamtype') === 'error') {
      errors.set(request, stream)
      return { data: () => undefined, end: () => undefined }
    }
    const bytes = new Incoming<Uint8Array>()
    const failed = (error: unknown) => errors.get(request)?.write(Buffer.from(messageOf(error)))
    const over = () => {
      errors.get(request)?.end()
      errors.delete(request)
    }
    void forwardPort(Number(headers.get('port')), { incoming: bytes, write: stream.write, end: stream.end })
      .catch(failed)
      .then(over)
    return { data: (chunk) => bytes.push(chunk), end: () => bytes.end() }
  })
  const received = async () => {
    for await (const chunk of incoming) socket.push(chunk)
    socket.push(null)
  }
  received().catch(() => socket.destroy())
  await connection.closed
  end()
}
