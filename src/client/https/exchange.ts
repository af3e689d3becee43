/** Sends one request and reads its response on an HTTP/2 stream. */
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2'
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { ConnectionError, NotSent, TimedOut, type TransportRequest, type TransportResponse, type TransportStream } from '../client.js'
import { plainHeaders, responseTimeoutMs } from './session.js'

interface Connection {
  /** Returns the reason that the connection closed. */
  cause(): string
}

/** Resolves to the response with its whole body. */
export function readBody(
  stream: ClientHttp2Stream,
  session: Connection,
  request: TransportRequest,
  clock: Clock,
): Promise<TransportResponse> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let head: IncomingHttpHeaders | undefined
    const done = once(stream, request, clock, reject)
    stream.once('response', (headers) => {
      head = headers
    })
    stream.on('data', (chunk: Buffer) => void chunks.push(chunk))
    stream.once('end', () => {
      if (!head || stream.rstCode !== constants.NGHTTP2_NO_ERROR) return
      const body = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
      done(() => resolve({ status: Number(head?.[':status']), headers: plainHeaders(head ?? {}), body }))
    })
    onLoss(stream, session, (loss) => done(() => reject(loss())))
    // Node.js keeps a closed stream until a full garbage collection, and its listeners would keep the request and the response with it.
    stream.once('close', () => stream.removeAllListeners().on('error', ignore))
    if (request.body !== undefined) stream.end(request.body)
  })
}

const ignore = (): void => undefined

/** Resolves when the response headers arrive. The body is streamed with backpressure. */
export function readHead(
  stream: ClientHttp2Stream,
  session: Connection,
  request: TransportRequest,
  clock: Clock,
): Promise<TransportStream> {
  return new Promise((resolve, reject) => {
    const done = once(stream, request, clock, reject)
    stream.once('response', (headers) =>
      done(() =>
        resolve({ status: Number(headers[':status']), headers: plainHeaders(headers), body: bodyOf(stream, session, request.signal) }),
      ),
    )
    onLoss(stream, session, (loss) => done(() => reject(loss())))
    if (request.body !== undefined) stream.end(request.body)
  })
}

/** Returns a function that settles the request, unless an abort or the timeout has settled it first. */
function once(
  stream: ClientHttp2Stream,
  { signal, timeoutMs = scaled(responseTimeoutMs) }: TransportRequest,
  clock: Clock,
  reject: (error: Error) => void,
): (settle: () => void) => void {
  let settled = false
  const done = (settle: () => void) => {
    if (settled) return
    settled = true
    cancelTimer()
    signal?.removeEventListener('abort', onAbort)
    settle()
  }
  const onAbort = () =>
    done(() => {
      stream.close(constants.NGHTTP2_CANCEL)
      reject(signal?.reason as Error)
    })
  const cancelTimer = clock.timer(timeoutMs, () =>
    done(() => {
      stream.close(constants.NGHTTP2_CANCEL)
      reject(new TimedOut(`no response within ${timeoutMs} ms`))
    }),
  )
  if (signal?.aborted) onAbort()
  else signal?.addEventListener('abort', onAbort, { once: true })
  return done
}

/** Every stream closes, so the error is built lazily, only for requests without a response. */
function onLoss(stream: ClientHttp2Stream, session: Connection, lost: (loss: () => ConnectionError) => void): void {
  stream.on('error', (error) => lost(() => lossOf(stream, session, error)))
  stream.once('close', () => lost(() => lossOf(stream, session)))
}

function lossOf(stream: ClientHttp2Stream, session: Connection, error?: Error): ConnectionError {
  const refused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM
  if (refused) return new NotSent('the server refused the HTTP/2 stream without processing the request')
  return new ConnectionError(error?.message ?? session.cause())
}

async function* bodyOf(stream: ClientHttp2Stream, session: Connection, signal: AbortSignal | undefined): AsyncIterable<Uint8Array> {
  const cancel = () => stream.close(constants.NGHTTP2_CANCEL)
  if (signal?.aborted) cancel()
  else signal?.addEventListener('abort', cancel, { once: true })
  try {
    for await (const chunk of stream) yield chunk as Buffer
    // Only the code distinguishes a reset stream from one that ended normally.
    if (!signal?.aborted && stream.rstCode !== constants.NGHTTP2_NO_ERROR) throw lossOf(stream, session)
  } catch (error) {
    if (signal?.aborted) return
    throw error instanceof ConnectionError ? error : lossOf(stream, session, error as Error)
  } finally {
    signal?.removeEventListener('abort', cancel)
    cancel()
  }
}
