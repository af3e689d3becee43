/** Sends one HTTP request to a kubelet or another backend, and streams the response to the client. */
import type { IncomingMessage } from 'node:http'
import { StatusError, serviceUnavailable } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import type { Headers } from '../handler.js'
import type { RestRequest } from '../rest/context.js'
import type { Dialer, Endpoint, SentHeaders } from './dial.js'
import { type Relink, relinkPage } from './page-links.js'

export interface Exchange {
  readonly method: string
  readonly path: string
  readonly headers: SentHeaders
  /** Whether to convert an error response to a Status, as for logs. A proxy passes it through unchanged. */
  readonly errorsAsStatus: boolean
  /** Rewrites the links in HTML pages and redirects. */
  readonly relink?: Relink
}

const errorBytesMax = 64 * 1024
const pageBytesMax = 2 ** 20

export type Call = Pick<RestRequest, 'request' | 'responder'>

export async function exchange(dialer: Dialer, endpoint: Endpoint, wanted: Exchange, rest: Call): Promise<void> {
  const hasBody = wanted.method !== 'GET' && wanted.method !== 'HEAD'
  const body = hasBody ? await rest.request.body() : undefined
  const answer = await send(dialer, endpoint, wanted, body, rest.request.signal)
  const status = answer.statusCode ?? 502
  if (wanted.errorsAsStatus && status >= 300) throw await statusErrorOf(answer, status)
  await relayResponse(answer, rest, wanted.relink)
}

function send(
  dialer: Dialer,
  endpoint: Endpoint,
  { method, path, headers }: Exchange,
  body: Uint8Array | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const length: Record<string, string> = body ? { 'content-length': String(body.length) } : {}
    const request = dialer.request(endpoint, { method, path, headers: { ...headers, ...length } })
    request.once('response', resolve)
    request.once('error', (error) => reject(unreachable(dialer, endpoint, error)))
    // The in-process client uses one signal for many requests.
    const abort = (): void => void request.destroy()
    signal.addEventListener('abort', abort, { once: true })
    request.once('close', () => signal.removeEventListener('abort', abort))
    request.end(body)
  })
}

export function unreachable(dialer: Dialer, endpoint: Endpoint, error: unknown): StatusError {
  return serviceUnavailable(
    `error trying to reach ${endpoint.kubelet ? 'kubelet' : 'service'} at ${dialer.authority(endpoint)}: ${messageOf(error)}`,
  )
}

async function statusErrorOf(answer: IncomingMessage, code: number): Promise<StatusError> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    if ((size += chunk.length) > errorBytesMax) break
  }
  const text = Buffer.concat(chunks).toString('utf8').trim()
  const reasons: Readonly<Record<number, string>> = { 400: 'BadRequest', 401: 'Unauthorized', 403: 'Forbidden', 404: 'NotFound' }
  const message =
    code === 401 || code === 403 ? `the kubelet denied access to the API server: ${text}` : text || `the kubelet returned HTTP ${code}`
  const reason = reasons[code] ?? 'InternalError'
  return new StatusError({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code })
}

/** Streams a backend's response to the client. */
export async function relayResponse(answer: IncomingMessage, { request, responder }: Call, relink?: Relink): Promise<void> {
  const status = answer.statusCode ?? 502
  const { location, 'content-type': type = '', 'content-encoding': encoding } = answer.headers
  const headers = passedOn(answer)
  const sink = responder.stream(status, relink && location ? { ...headers, location: relink(location) } : headers)
  sink.onClose(() => answer.destroy())
  if (request.method === 'HEAD') return sink.end()
  const isPage = relink && !location && !encoding && /^text\/html\s*(;|$)/i.test(type)
  try {
    for await (const chunk of isPage ? relinked(answer, relink) : (answer as AsyncIterable<Buffer>))
      if (!sink.write(chunk)) await sink.drained()
  } catch {
    // One side disconnected, and it is too late to send an error.
  }
  sink.end()
}

/** Buffers a page and rewrites its links. A page over `pageBytesMax` passes through unchanged. */
async function* relinked(answer: AsyncIterable<Buffer>, relink: Relink): AsyncIterable<Buffer> {
  const held: Buffer[] = []
  let size = 0
  for await (const chunk of answer) {
    if (size > pageBytesMax) yield chunk
    else {
      held.push(chunk)
      if ((size += chunk.length) > pageBytesMax) yield Buffer.concat(held)
    }
  }
  if (size <= pageBytesMax) yield Buffer.from(relinkPage(Buffer.concat(held).toString('latin1'), relink), 'latin1')
}

/** Hop-by-hop headers, and the CORS headers that a backend must not control. */
const hopHeaders = new Set([
  'connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
  'trailer',
  'content-length',
  ...['origin', 'credentials', 'headers', 'methods'].map((what) => `access-control-allow-${what}`),
])

function passedOn(answer: IncomingMessage): Headers {
  const headers: Record<string, string | string[]> = {}
  for (const [name, value] of Object.entries(answer.headers)) if (value !== undefined && !hopHeaders.has(name)) headers[name] = value
  return headers
}
