/** Streams exec and attach sessions (remotecommand v4) and forwarded ports over SPDY. */
import { pump, relay, type Write, writerOf } from '../../../../base/node/backpressure.js'
import type { ByteStream, ExitStatus, Streams } from '../../../runtime.js'
import { dialSpdy, type SpdyConnection, type SpdyStream, upgradeToSpdy } from './spdy.js'

export interface CommandShape {
  readonly stdin: boolean
  readonly stdout: boolean
  readonly stderr: boolean
  readonly tty: boolean
}

export async function streamCommand(url: string, shape: CommandShape, streams: Streams): Promise<ExitStatus> {
  const connection = await dialSpdy(url, ['v4.channel.k8s.io'])
  const abort = () => connection.close()
  if (streams.signal?.aborted) abort()
  streams.signal?.addEventListener('abort', abort, { once: true })
  try {
    return await runStreams(connection, shape, streams)
  } finally {
    streams.signal?.removeEventListener('abort', abort)
    connection.close()
  }
}

async function runStreams(connection: SpdyConnection, shape: CommandShape, streams: Streams): Promise<ExitStatus> {
  const statusChunks: Uint8Array[] = []
  const read = (streamtype: string, take: Write) =>
    new Promise<void>((resolve) => {
      // The write side can stay open, because the server does not wait for it to close.
      connection.open({ streamtype }, { data: take, end: resolve })
    })
  // The server accepts streams in order, and starts the command when all expected streams are open.
  const over = [read('error', (chunk) => void statusChunks.push(Buffer.from(chunk)))]
  if (shape.stdin) void pump(streams.stdin, connection.open({ streamtype: 'stdin' }, { data: () => undefined, end: () => undefined }))
  if (shape.stdout) over.push(read('stdout', (chunk) => streams.stdout(chunk)))
  if (shape.stderr && !shape.tty) over.push(read('stderr', (chunk) => streams.stderr(chunk)))
  if (shape.tty) {
    const resize = connection.open({ streamtype: 'resize' }, { data: () => undefined, end: () => undefined })
    void pumpSizes(streams.resizes, resize)
  }
  await Promise.all(over)
  return statusOf(Buffer.concat(statusChunks).toString('utf8'))
}

async function pumpSizes(from: Streams['resizes'], to: SpdyStream): Promise<void> {
  for await (const { width, height } of from ?? []) await to.write(Buffer.from(JSON.stringify({ Width: width, Height: height })))
}

/** Parses the Status on the v4 error stream, whose causes contain the exit code. */
function statusOf(text: string): ExitStatus {
  if (text === '') return { exitCode: 0 }
  let status: { status?: string; reason?: string; message?: string; details?: { causes?: { reason?: string; message?: string }[] } }
  try {
    status = JSON.parse(text)
  } catch {
    throw new Error(text)
  }
  if (status.status === 'Success') return { exitCode: 0 }
  const code = status.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message
  if (status.reason === 'NonZeroExitCode' && code !== undefined) return { exitCode: Number(code) }
  throw new Error(status.message ?? text)
}

/** Pipes a client's SPDY connection to the runtime. Resolves when either side closes. */
export async function joinConnection(url: string, { incoming, write, end, closed: clientGone }: ByteStream): Promise<void> {
  const { socket, head } = await upgradeToSpdy(url, ['portforward.k8s.io'])
  if (head.length > 0) void write(head)
  relay(socket, write)
  void clientGone?.then(() => socket.destroy())
  const closed = new Promise<void>((resolve) => {
    socket.once('close', resolve)
    socket.once('error', () => socket.destroy())
    socket.once('end', () => socket.destroy())
  })
  const pumped = pump(incoming, { write: writerOf(socket), end: () => socket.destroy() })
  await Promise.race([closed, pumped])
  socket.destroy()
  end()
}

export async function streamPort(url: string, port: number, { incoming, write, end }: ByteStream): Promise<void> {
  const connection = await dialSpdy(url, ['portforward.k8s.io'])
  const errorChunks: Uint8Array[] = []
  try {
    const headers = { port: String(port), requestid: '0' }
    const failed = new Promise<void>((resolve) => {
      const error = connection.open(
        { ...headers, streamtype: 'error' },
        { data: (chunk) => void errorChunks.push(Buffer.from(chunk)), end: resolve },
      )
      error.end()
    })
    const ended = new Promise<void>((resolve) => {
      const data = connection.open({ ...headers, streamtype: 'data' }, { data: write, end: resolve })
      void pump(incoming, data)
    })
    await Promise.all([failed, ended])
  } finally {
    connection.close()
    end()
  }
  if (errorChunks.length > 0) throw new Error(Buffer.concat(errorChunks).toString('utf8'))
}
