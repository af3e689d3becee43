/** Adapts an HTTP/1.1 or HTTP/2 request to ApiRequest. Rarely used values are computed lazily. */
import type { IncomingHttpHeaders } from 'node:http2'
import type { Socket } from 'node:net'
import type { Readable, Writable } from 'node:stream'
import type { TLSSocket } from 'node:tls'
import { unmappedAddress } from '../../base/node/listen-host.js'
import type { Credentials } from '../authn/authenticator.js'
import type { ApiRequest } from '../handler.js'
import { readBody } from './body.js'
import type { ClientCertificates } from './certificate.js'

/** The other end of a connection. */
export interface Peer {
  readonly socket: TLSSocket
  readonly address: string | undefined
}

export function peerOf(socket: Socket): Peer {
  return { socket: socket as TLSSocket, address: socket.remoteAddress && unmappedAddress(socket.remoteAddress) }
}

interface RequestOptions {
  readonly clientCertificates?: ClientCertificates
  readonly maxRequestBytes: number
}

interface Parts {
  readonly method: string
  readonly target: string
  readonly headers: IncomingHttpHeaders
  /** Alternating names and values. Unlike `headers`, this keeps repeated headers separate. */
  readonly rawHeaders: readonly string[]
  readonly peer: Peer
  readonly body: Readable
  /** The response stream, which closes when the client disconnects. */
  readonly answer: Writable
}

export class HttpRequest implements ApiRequest, Credentials {
  readonly method: string
  readonly path: string
  readonly query: URLSearchParams
  readonly credentials: Credentials = this
  readonly remoteAddress: string | undefined
  readonly certificate: Credentials['certificate']
  readonly frontProxyCertificate: Credentials['frontProxyCertificate']
  readonly untrustedCertificate: Credentials['untrustedCertificate']
  readonly #parts: Parts
  readonly #bodyBytesMax: number
  #signal: AbortSignal | undefined
  #body: Promise<Uint8Array> | undefined
  #valuesByName: ReadonlyMap<string, readonly string[]> | undefined

  constructor({ clientCertificates, maxRequestBytes }: RequestOptions, parts: Parts) {
    const { method, target, peer } = parts
    this.#parts = parts
    this.#bodyBytesMax = maxRequestBytes
    this.method = method
    const question = target.indexOf('?')
    const rawPath = question < 0 ? target : target.slice(0, question)
    this.path = rawPath.includes('%') ? safeDecode(rawPath) : rawPath
    this.query = new URLSearchParams(question < 0 ? undefined : target.slice(question + 1))
    this.remoteAddress = peer.address
    const identity = clientCertificates?.ofSocket(peer.socket)
    this.certificate = identity?.certificate
    this.frontProxyCertificate = identity?.frontProxyCertificate
    this.untrustedCertificate = identity?.untrustedCertificate
  }

  get uri(): string {
    return this.#parts.target
  }

  /** Created lazily, because most requests never use it and a signal costs more than a cached read. */
  get signal(): AbortSignal {
    return (this.#signal ??= abortedOnClose(this.#parts.answer))
  }

  get isAborted(): boolean {
    return this.#parts.answer.destroyed
  }

  header(name: string): string | undefined {
    const value = this.#parts.headers[name]
    return Array.isArray(value) ? value[0] : value
  }

  headerNames(): Iterable<string> {
    return Object.keys(this.#parts.headers)
  }

  headerValues(name: string): readonly string[] {
    const { headers, rawHeaders } = this.#parts
    if (headers[name] === undefined) return []
    // Impersonation reads every Impersonate-Extra header, so a scan for each name would take quadratic time.
    this.#valuesByName ??= groupByName(rawHeaders)
    return this.#valuesByName.get(name) ?? []
  }

  body(): Promise<Uint8Array> {
    return (this.#body ??= readBody(this.#parts.body, this.#bodyBytesMax, this.#parts.peer))
  }

  disconnect(): void {
    // With an error, HTTP/2 resets the stream with INTERNAL_ERROR, which does not tell the client that a retry is safe.
    this.#parts.answer.on('error', () => undefined).destroy(new Error('the server closed the connection'))
  }
}

function abortedOnClose(stream: Writable): AbortSignal {
  if (stream.destroyed) return AbortSignal.abort()
  const controller = new AbortController()
  stream.once('close', () => controller.abort())
  return controller.signal
}

function safeDecode(path: string): string {
  try {
    return decodeURIComponent(path)
  } catch {
    return path
  }
}

function groupByName(rawHeaders: readonly string[]): Map<string, string[]> {
  const groups = new Map<string, string[]>()
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = (rawHeaders[at] ?? '').toLowerCase()
    const values = groups.get(name) ?? []
    values.push(rawHeaders[at + 1] ?? '')
    groups.set(name, values)
  }
  return groups
}
