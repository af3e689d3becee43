/** A minimal HTTP/2 API client, so that the benchmark's own overhead does not hide the server's cost. */
import type { ClientHttp2Session, ClientHttp2Stream, IncomingHttpHeaders } from 'node:http2'
import type { KeyPair } from '../src/pki/certificates.js'
import { connectWithClientGoWindows } from './http2-windows.js'

export type RequestHeaders = Readonly<Record<string, string>>

export interface ApiResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  /** Concatenates the body on demand, because a list is 25 MB. */
  readonly body: () => Buffer
}

export class Caller {
  readonly #sessions: ClientHttp2Session[]
  readonly #authorization: RequestHeaders
  readonly #connect: () => ClientHttp2Session
  #next = 0

  /** `credential` is a bearer token or a client certificate. */
  constructor(url: string, credential: string | KeyPair, sessions = 4) {
    const isToken = typeof credential === 'string'
    this.#authorization = isToken ? { authorization: `Bearer ${credential}` } : {}
    this.#connect = () => {
      // The server of a benchmark signs its own certificate.
      const session = connectWithClientGoWindows(url, { rejectUnauthorized: false, ...(isToken ? {} : credential) })
      // The streams of a session report its errors too.
      return session.on('error', () => undefined)
    }
    this.#sessions = Array.from({ length: sessions }, this.#connect)
  }

  request(method: string, path: string, body?: string, contentType = 'application/json'): Promise<ApiResponse> {
    return this.send(method, path, body === undefined ? {} : { 'content-type': contentType }, body)
  }

  send(method: string, path: string, headers: RequestHeaders, body?: string | Uint8Array): Promise<ApiResponse> {
    return new Promise((resolve, reject) => {
      const stream = this.open(method, path, headers, body)
      const chunks: Buffer[] = []
      stream.once('response', (headers) => {
        stream.once('end', () => resolve({ status: headers[':status'] ?? 0, headers, body: () => Buffer.concat(chunks) }))
      })
      stream.on('data', (chunk: Buffer) => chunks.push(chunk))
      stream.once('error', reject)
    })
  }

  /** Sends a request and returns its stream, for a response that does not end. */
  open(method: string, path: string, headers: RequestHeaders, body?: string | Uint8Array): ClientHttp2Stream {
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) }
    const all = { ':method': method, ':path': path, ...this.#authorization, ...headers, ...length }
    const stream = this.#nextSession().request(all, { endStream: body === undefined })
    if (body !== undefined) stream.end(body)
    return stream
  }

  /** kube-apiserver closes a connection that has been idle for 90 seconds. */
  #nextSession(): ClientHttp2Session {
    const at = this.#next++ % this.#sessions.length
    const session = this.#sessions[at] as ClientHttp2Session
    return session.closed || session.destroyed ? (this.#sessions[at] = this.#connect()) : session
  }

  close(): void {
    for (const session of this.#sessions) session.destroy()
  }
}
