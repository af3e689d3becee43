/** The OAuth 2.0 refresh grant (RFC 6749, section 6) at the token endpoint that OpenID Connect discovery names. */
import type { Clock } from '../../base/clock.js'
import { isRecord } from '../../base/record.js'
import type { TransportRequest } from '../client.js'
import { basicAuthorization } from '../https/address.js'
import { proxyFromEnvironment } from '../https/proxy-settings.js'
import { httpsTransport } from '../https/transport.js'

export interface Refresh {
  readonly issuer: string
  readonly clientId: string
  readonly clientSecret: string
  readonly refreshToken: string
  /** The CA of the identity provider. Defaults to the system trust store. */
  readonly ca: string | undefined
}

/** The tokens that the identity provider returned, under their names in a kubeconfig. */
export type Tokens = Partial<Record<'id-token' | 'refresh-token', string>>

const timeoutMs = 30_000
const bodyBytesMax = 2 ** 20
const redirectsMax = 5

/** Throws an Error whose message contains no token or secret. */
export async function refreshTokens(refresh: Refresh, clock: Clock): Promise<Tokens> {
  const { clientId, clientSecret, refreshToken, ca } = refresh
  const endpoint = await tokenEndpoint(refresh, clock)
  const post = (form: Record<string, string>, headers: Record<string, string> = {}) => {
    const body = Buffer.from(new URLSearchParams({ grant_type: 'refresh_token', refresh_token: refreshToken, ...form }).toString())
    return send(endpoint, { method: 'POST', body, headers: { 'content-type': 'application/x-www-form-urlencoded', ...headers } }, ca, clock)
  }
  // Providers expect the client's credentials either in a header or in the form. kubectl tries them in this order too.
  const login = { username: encodeURIComponent(clientId), password: encodeURIComponent(clientSecret) }
  let response = await post({}, { authorization: basicAuthorization(login) })
  if (response.status !== 200) response = await post({ client_id: clientId, ...(clientSecret && { client_secret: clientSecret }) })
  const { id_token: id, refresh_token: next, error } = response.json
  if (response.status !== 200) {
    // Only the error code is shown: some providers repeat the token in the description.
    const code = typeof error === 'string' && /^[a-z_]{1,40}$/.test(error) ? ` (${error})` : ''
    throw new Error(`${endpoint.origin}${endpoint.pathname} returned HTTP ${response.status}${code}`)
  }
  return { ...(typeof id === 'string' && id && { 'id-token': id }), ...(typeof next === 'string' && next && { 'refresh-token': next }) }
}

async function tokenEndpoint({ issuer, ca }: Refresh, clock: Clock): Promise<URL> {
  let url = new URL(`${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`)
  for (let redirects = 0; ; redirects++) {
    const { status, location, json } = await send(url, { method: 'GET' }, ca, clock)
    const isRedirect = status >= 300 && status < 400 && redirects < redirectsMax
    const next = isRedirect ? location : status === 200 && json.token_endpoint
    if (typeof next !== 'string') throw new Error(`${url.origin}${url.pathname} returned HTTP ${status} without a token_endpoint`)
    const { protocol } = url
    url = new URL(next, url)
    if (url.protocol !== 'https:' && url.protocol !== protocol)
      throw new Error(`the identity provider refers to ${url.origin}, which does not use TLS`)
    if (!isRedirect) return url
  }
}

interface JsonResponse {
  readonly status: number
  readonly location: string | undefined
  /** Empty unless the body is a JSON object. */
  readonly json: Record<string, unknown>
}

async function send(url: URL, request: Omit<TransportRequest, 'path'>, ca: string | undefined, clock: Clock): Promise<JsonResponse> {
  const transport = httpsTransport({ url: url.origin, tls: { ca }, proxy: proxyFromEnvironment(url.origin, process.env), clock })
  const limit = new AbortController()
  const cancel = clock.timer(timeoutMs, () => limit.abort(new Error(`${url.origin} did not respond within ${timeoutMs / 1000} s`)))
  try {
    const headers = { accept: 'application/json', 'user-agent': 'quorate', ...request.headers }
    const response = await transport.stream({ ...request, headers, path: url.pathname + url.search, signal: limit.signal })
    const chunks: Uint8Array[] = []
    let bytes = 0
    for await (const chunk of response.body) {
      bytes += chunk.length
      if (bytes > bodyBytesMax) throw new Error(`${url.origin} sent more than 1 MiB`)
      chunks.push(chunk)
    }
    limit.signal.throwIfAborted()
    return { status: response.status, location: response.headers.location, json: jsonOf(Buffer.concat(chunks).toString()) }
  } finally {
    cancel()
    await transport.close()
  }
}

function jsonOf(text: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text)
    return isRecord(value) ? value : {}
  } catch {
    return {}
  }
}
