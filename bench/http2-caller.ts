/** A minimal HTTP/2 API client, so that the benchmark's own overhead does not hide the server's cost. */
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2'
import { withClientGoWindows } from './http2-windows.js'

export interface ApiResponse {
  readonly status: number
  /** Concatenates the body on demand, because a list is 25 MB. */
  readonly body: () => Buffer
}

export interface Watcher {
  /** Receives the number of events that a chunk completes. */
  onEvents(count: number): void
  /** Receives the last complete event, if there was one. */
  onEnd(last: string | undefined): void
}

export class Caller {
  readonly #sessions: ClientHttp2Session[]
  readonly #token: string
  #next = 0

  constructor(url: string, token: string, sessions = 4) {
    this.#token = token
    this.#sessions = Array.from({ length: sessions }, () => {
      // The server of a benchmark signs its own certificate.
      const session = withClientGoWindows(connect(url, { rejectUnauthorized: false }))
      // The streams of a session report its errors too.
      return session.on('error', () => undefined)
    })
  }

  request(method: string, path: string, body?: string, contentType = 'application/json'): Promise<ApiResponse> {
    return this.send(method, path, body === undefined ? {} : { 'content-type': contentType }, body)
  }

  /** Sends a GET with the given Accept header. */
  getAs(accept: string, path: string): Promise<ApiResponse> {
    return this.send('GET', path, { accept })
  }

  send(method: string, path: string, headers: Record<string, string>, body?: string | Uint8Array): Promise<ApiResponse> {
    return new Promise((resolve, reject) => {
      const stream = this.#open(method, path, headers, body === undefined)
      const chunks: Buffer[] = []
      let status = 0
      stream.on('response', (headers: IncomingHttpHeaders & { ':status'?: number }) => {
        status = headers[':status'] ?? 0
      })
      stream.on('data', (chunk: Buffer) => chunks.push(chunk))
      stream.once('end', () => resolve({ status, body: () => Buffer.concat(chunks) }))
      stream.once('error', reject)
      if (body !== undefined) stream.end(body)
    })
  }

  /** Opens a watch and resolves once it is established. */
  watch(path: string, { onEvents, onEnd }: Watcher): Promise<void> {
    return new Promise((resolve, reject) => {
      const stream = this.#open('GET', path, {}, true)
      // Only the pieces of the last event are kept, because parsing every event would make the client the bottleneck.
      let last: Buffer[] | undefined
      let pieces: Buffer[] = []
      stream.once('response', () => resolve())
      stream.once('error', reject)
      stream.once('close', () => onEnd(last && Buffer.concat(last).toString()))
      stream.on('data', (chunk: Buffer) => {
        let count = 0
        let start = 0
        for (let end = chunk.indexOf(10); end >= 0; end = chunk.indexOf(10, start)) {
          last = [...pieces, chunk.subarray(start, end)]
          pieces = []
          start = end + 1
          count++
        }
        pieces.push(chunk.subarray(start))
        if (count > 0) onEvents(count)
      })
    })
  }

  close(): void {
    for (const session of this.#sessions) session.destroy()
  }

  #open(method: string, path: string, headers: Record<string, string>, endStream: boolean) {
    const session = this.#sessions[this.#next++ % this.#sessions.length] as ClientHttp2Session
    return session.request({ ':method': method, ':path': path, authorization: `Bearer ${this.#token}`, ...headers }, { endStream })
  }
}
