/** A session carries requests to one server over an HTTP/2 connection or a pool of HTTP/1.1 connections. */
import type { OutgoingHttpHeaders } from 'node:http'
import type { TransportRequest, TransportResponse, TransportStream } from '../client.js'

export interface Session {
  /** `headers` is a new object with all headers of the request, which the session may change. */
  request(request: TransportRequest, headers: OutgoingHttpHeaders): Promise<TransportResponse>
  stream(request: TransportRequest, headers: OutgoingHttpHeaders): Promise<TransportStream>
  /** Whether it accepts new requests. */
  isOpen(): boolean
  /** Prepares for another attempt after a request was lost. Returns false if that attempt needs a new session. */
  recover(): boolean
  /** Closes it once the requests in progress have finished. */
  close(): void
  /** Closes it now. Requests in progress fail with a ConnectionError. */
  destroy(): void
}

/** Exceeds the API server's own request timeout of 60 s, so it fires only if the server does not respond at all. */
export const responseTimeoutMs = 70_000

/** A larger response could not be parsed, because V8 has no longer strings. */
export const responseBytesMax = 512 * 2 ** 20

/** Returns the response headers without pseudo-headers, and with repeated ones joined. */
export function plainHeaders(headers: NodeJS.Dict<string | string[]>): Record<string, string> {
  const all: Record<string, string> = {}
  for (const [name, value] of Object.entries(headers)) {
    if (name.startsWith(':') || value === undefined) continue
    all[name] = typeof value === 'string' ? value : value.join(', ')
  }
  return all
}

/** Returns the path that a server's URL puts in front of every request path. */
export const pathPrefix = (url: URL): string => url.pathname.replace(/\/+$/, '')
