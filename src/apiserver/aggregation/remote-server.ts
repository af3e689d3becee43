/**
 * Sends requests to aggregated API servers as an authenticating proxy. They trust the X-Remote-* headers because of the front proxy
 * certificate, so a client's own X-Remote-* headers are never forwarded.
 */
import { badRequest, serviceUnavailable } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'
import { dialText } from '../../base/node/dial-text.js'
import type { Random } from '../../base/random.js'
import type { KeyPair } from '../../pki/certificates.js'
import type { ServerAccess } from '../access.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RequestHeaderOptions } from '../authn/request-header.js'
import type { ApiRequest, Responder } from '../handler.js'
import { clientTls, type Dialer, dialer, type Endpoint } from '../kubelet-connector/dial.js'
import { exchange } from '../kubelet-connector/exchange.js'
import { forwardedHeaders, upgradeHeaders } from '../kubelet-connector/forwarded-headers.js'
import { serviceAddress } from '../kubelet-connector/service-address.js'
import { splice } from '../kubelet-connector/splice.js'
import type { RemoteApi } from './remote-apis.js'
import type { Dial } from '../../base/node/dialing-agent.js'

export interface RemoteServerOptions {
  readonly random: Random
  /** Returns the current contents of --proxy-client-cert-file and --proxy-client-key-file. */
  clientPair?(): KeyPair | undefined
  /** Maps a host to the one to dial. */
  route?(host: string): string
  readonly dial?: Dial | undefined
}

export interface ProxyCall {
  readonly request: ApiRequest
  readonly responder: Responder
  readonly user: UserInfo
  /** The --requestheader-* flags, which aggregated servers read from the extension-apiserver-authentication ConfigMap. */
  readonly requestHeader: RequestHeaderOptions | undefined
}

export interface RemoteServers {
  /** Proxies a request as the caller and streams the response. Throws ServiceUnavailable. */
  proxy(api: RemoteApi, call: ProxyCall): Promise<void>
  /** Fetches a JSON document as the aggregator. Rejects on a timeout or a non-2xx status. */
  read(api: RemoteApi, path: string, timeoutMs: number): Promise<unknown>
}

/** A read got no HTTP response from an endpoint. */
export class NoResponse extends Error {
  override readonly name = 'NoResponse'
  readonly endpoint: Endpoint

  constructor(message: string, endpoint: Endpoint) {
    super(message)
    this.endpoint = endpoint
  }
}

/** The user for discovery requests. system:masters is always authorized. */
const aggregator: UserInfo = { name: 'system:kube-aggregator', groups: ['system:masters'] }
const documentBytesMax = 32 * 2 ** 20

export function remoteServers(access: ServerAccess, options: RemoteServerOptions): RemoteServers {
  const dial = dialer({ ...(options.route ? { route: options.route } : {}), dial: options.dial })
  const client = clientTls(options.clientPair)
  const endpointOf = async (api: RemoteApi): Promise<Endpoint> => {
    const { name, namespace } = api.service
    const { host, port } = await serviceAddress({ access, random: options.random }, api.service)
    const identity = { client: client(), serverName: `${name}.${namespace}.svc`, caBundle: api.authority }
    return { scheme: 'https', host, port, insecure: api.insecure, identity }
  }
  return {
    async proxy(api, { request, responder, user, requestHeader }) {
      if (api.simulation) throw serviceUnavailable(`service unavailable: ${api.simulation}`)
      if (!api.isAvailable) throw serviceUnavailable('service unavailable')
      const endpoint = await endpointOf(api)
      const query = request.query.toString()
      const path = `${request.path.split('/').map(encodeURIComponent).join('/')}${query ? `?${query}` : ''}`
      const asked = remoteHeaders(user)
      const { takeOver } = responder
      const headers = { ...(takeOver ? upgradeHeaders : forwardedHeaders)(request, requestHeader), ...asked }
      if (takeOver) return splice(dial, endpoint, { path, headers, takeOver }, { request, responder })
      await exchange(dial, endpoint, { method: request.method, path, headers, errorsAsStatus: false }, { request, responder })
    },
    async read(api, path, timeoutMs) {
      return readJson(dial, await endpointOf(api), path, timeoutMs)
    },
  }
}

/** Returns the X-Remote-* headers for a user. Extra keys are percent-encoded, because a header name cannot contain "/". */
export function remoteHeaders({ name, uid, groups, extra = {} }: UserInfo): Record<string, string | string[]> {
  return {
    'x-remote-user': sent(name),
    ...(uid ? { 'x-remote-uid': sent(uid) } : {}),
    ...(groups.length > 0 ? { 'x-remote-group': groups.map(sent) } : {}),
    ...Object.fromEntries(
      Object.entries(extra).map(([key, values]) => [`x-remote-extra-${encodeURIComponent(key.toLowerCase())}`, values.map(sent)]),
    ),
  }
}

/** Returns a header value as UTF-8 bytes. Throws BadRequest if the backend would read another value: HTTP trims spaces and splits lines. */
function sent(value: string): string {
  if (/[\r\n\0]|^[ \t]|[ \t]$/.test(value))
    throw badRequest(
      'cannot forward the user identity to the aggregated API server: a value has a line break, a NUL character, or leading or trailing whitespace',
    )
  return Buffer.from(value, 'utf8').toString('latin1')
}

function readJson(dial: Dialer, endpoint: Endpoint, path: string, timeoutMs: number): Promise<unknown> {
  const url = `https://${dial.authority(endpoint)}${path}`
  return new Promise((resolve, reject) => {
    const failing = `failing or missing response from ${url}`
    const fail = (why: string) => reject(new Error(`${failing}: ${why}`))
    const headers = { accept: 'application/json', ...remoteHeaders(aggregator) }
    const request = dial.request(endpoint, { method: 'GET', path, headers })
    request.setTimeout(timeoutMs, () => request.destroy(new Error(`no response within ${timeoutMs / 1000} s`)))
    request.once('error', (error) => reject(new NoResponse(`${failing}: Get "${url}": ${dialText(error, endpoint)}`, endpoint)))
    request.once('response', (answer) => {
      const chunks: Buffer[] = []
      let bytes = 0
      answer.on('data', (chunk: Buffer) => {
        chunks.push(chunk)
        if ((bytes += chunk.length) > documentBytesMax) request.destroy(new Error(`more than ${documentBytesMax} bytes`))
      })
      answer.once('error', (error) => fail(error.message))
      answer.once('end', () => {
        const status = answer.statusCode ?? 0
        if (status < 200 || status > 299) return fail(`bad status from ${url}: ${status}`)
        try {
          resolve(JSON.parse(Buffer.concat(chunks).toString('utf8')))
        } catch (error) {
          fail(messageOf(error))
        }
      })
    })
    request.end()
  })
}
