/** Forwards ports to pods that share the host's network. */
import { connect } from 'node:net'
import { Duplex, type Writable } from 'node:stream'
import { messageOf } from '../../../base/errors.js'
import { pump, relay, writerOf } from '../../../base/node/backpressure.js'
import type { LocalPorts } from '../../../client/hosted.js'
import { Incoming } from '../../incoming.js'
import { type ByteStream, RuntimeError } from '../../runtime.js'
import { SpdyConnection, type SpdyStream } from '../cri/streaming/spdy.js'

/** Pipes a connection to a loopback port. Resolves when both directions have closed. */
export async function forwardPort(port: number, connection: ByteStream, localPorts?: LocalPorts): Promise<void> {
  if (localPorts && !localPorts.isOpen(port)) {
    connection.end()
    throw new RuntimeError(
      'PortForwardError',
      `port ${port} belongs to your machine, not to the cluster. To forward it, ${localPorts.howToOpen(port)}`,
    )
  }
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true })
  await new Promise<void>((resolve, reject) => {
    socket.once('connect', resolve)
    socket.once('error', (error) => reject(new RuntimeError('PortForwardError', `cannot connect to port ${port}: ${error.message}`)))
  }).catch((error: unknown) => {
    connection.end()
    throw error
  })
  socket.on('error', () => socket.destroy())
  relay(socket, (chunk) => connection.write(chunk))
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()))
  feed(connection.incoming, socket).catch(() => socket.destroy())
  await closed
  connection.end()
}

/** Copies a stream with backpressure. */
export function feed(from: AsyncIterable<Uint8Array> | undefined, to: Writable): Promise<void> {
  return pump(from, { write: writerOf(to), end: () => void to.end() })
}

/**
 * Serves portforward.k8s.io over SPDY. Each connection has a data stream and an error stream with the same `requestid`. Resolves when the
 * client disconnects.
 */
export async function forwardStreams({ incoming, write, end, closed }: ByteStream, localPorts?: LocalPorts): Promise<void> {
  const errors = new Map<string, SpdyStream>()
  const chunks = incoming[Symbol.asyncIterator]()
  const socket: Duplex = new Duplex({
    read: () =>
      void chunks.next().then(
        ({ done, value }) => socket.push(done ? null : value),
        () => socket.destroy(),
      ),
    write: (chunk: Uint8Array, _encoding, done) => void Promise.resolve(write(chunk)).then(() => done()),
  })
  void closed?.then(() => socket.destroy())
  const connection = new SpdyConnection(socket, new Uint8Array(), (headers, stream) => {
    const request = headers.get('requestid') ?? ''
    if (headers.get('streamtype') === 'error') {
      errors.set(request, stream)
      return { data: () => undefined, end: () => undefined }
    }
    const bytes = new Incoming<Uint8Array>()
    const failed = (error: unknown) => errors.get(request)?.write(Buffer.from(messageOf(error)))
    const over = () => {
      // Unread data for this connection must not block the others.
      bytes.end()
      errors.get(request)?.end()
      errors.delete(request)
    }
    void forwardPort(Number(headers.get('port')), { incoming: bytes, write: stream.write, end: stream.end }, localPorts)
      .catch(failed)
      .then(over)
    return { data: (chunk) => bytes.push(chunk), end: () => bytes.end() }
  })
  await connection.closed
  end()
}
