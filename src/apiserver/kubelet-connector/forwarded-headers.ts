import type { RequestHeaderOptions } from '../authn/request-header.js'
import { webSocketTokenPrefix } from '../authn/token-authenticator.js'
import type { ApiRequest } from '../handler.js'
import type { SentHeaders } from './dial.js'

const spdyVersionHeader = 'x-stream-protocol-version'

/** Headers that apply to the client's own connection, or that hold its credentials. */
const ownHeaders = new Set([
  'accept-encoding',
  'authorization',
  'connection',
  'content-length',
  'host',
  'keep-alive',
  'proxy-authorization',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
])

/** Reports whether a backend would take the header as the user's identity. Only the API server may set such a header. */
function isIdentity(name: string, configured: RequestHeaderOptions | undefined): boolean {
  if (name.startsWith('impersonate-') || name.startsWith('x-remote-')) return true
  if (!configured) return false
  const { usernameHeaders, uidHeaders, groupHeaders, extraHeaderPrefixes } = configured
  return (
    [usernameHeaders, uidHeaders, groupHeaders].some((names) => names.includes(name)) ||
    extraHeaderPrefixes.some((prefix) => name.startsWith(prefix))
  )
}

/** Returns the request's headers for a backend. Aggregated API servers also trust the headers that `requestHeader` names. */
export function forwardedHeaders(request: ApiRequest, requestHeader?: RequestHeaderOptions): Record<string, string> {
  const headers: Record<string, string> = {}
  for (const name of request.credentials.headerNames?.() ?? []) {
    if (name.startsWith(':') || isIdentity(name, requestHeader) || ownHeaders.has(name)) continue
    const value = request.credentials.header(name)
    if (value !== undefined) headers[name] = name === 'sec-websocket-protocol' ? withoutToken(value) : value
  }
  return request.remoteAddress ? { ...headers, 'x-forwarded-for': request.remoteAddress } : headers
}

/** Returns the headers for a backend when the request changes the protocol. Older SPDY servers need one header for each version. */
export function upgradeHeaders(request: ApiRequest, requestHeader?: RequestHeaderOptions): SentHeaders {
  const { cookie: _, ...headers } = forwardedHeaders(request, requestHeader)
  const versions = request.headerValues(spdyVersionHeader)
  return versions.length > 1 ? { ...headers, [spdyVersionHeader]: [...versions] } : headers
}

/** Browsers cannot set an Authorization header on a WebSocket, so they send the bearer token as a subprotocol. */
function withoutToken(protocols: string): string {
  return protocols
    .split(',')
    .map((protocol) => protocol.trim())
    .filter((protocol) => !protocol.startsWith(webSocketTokenPrefix))
    .join(', ')
}
