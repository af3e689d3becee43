/** Calls the audit, authentication and authorization webhooks that kubeconfig files describe, and fetches OIDC discovery documents. */
import { readFileSync } from 'node:fs'
import { withoutBrackets } from '../../base/host-port.js'
import type { WebhookCaller } from '../admission/webhooks/caller.js'
import type { Fetch } from '../authn/jwt/issuer-keys.js'
import { webhookCaller } from './webhook-caller.js'
import type { Clock } from '../../base/clock.js'
import { badKubeconfig } from '../../client/kubeconfig/config.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'

/** Posts JSON and returns the response body. Rejects on any failure, including a timeout. */
export type Remote = (body: string) => Promise<string>

export interface RemoteOptions {
  readonly file: string
  readonly timeoutMs: number
  readonly clock: Clock
  readonly call: WebhookCaller
  resolvePath(path: string): string
}

/** Throws a QuorateError if the file is not a usable kubeconfig. */
export function remoteOf({ file, timeoutMs, clock, call, resolvePath }: RemoteOptions): Remote {
  const access = readKubeconfig(resolvePath(file), resolvePath)
  const where = `${file}: context ${JSON.stringify(access.name)}`
  if (!access.server.startsWith('https://')) throw badKubeconfig(where, 'the server of a webhook must be an https:// URL')
  if (access.proxy) throw badKubeconfig(where, 'proxy-url is not supported for webhooks')
  if (access.credentials)
    throw badKubeconfig(where, 'exec and auth-provider are not supported for webhooks', 'Use a client certificate or a token.')
  const { hostname, port, pathname, search } = new URL(access.server)
  const { ca, cert, key, serverName, insecureSkipVerify, token, tokenFile } = access
  const bearer = () => (tokenFile ? readFileSync(tokenFile, 'utf8').trim() : token)
  const target = {
    host: withoutBrackets(hostname),
    port: port === '' ? 443 : Number(port),
    path: pathname + search,
    ...(serverName ? { serverName } : {}),
    ...(ca ? { authority: ca } : {}),
    ...(cert && key ? { client: { cert, key } } : {}),
    ...(insecureSkipVerify ? { insecure: true } : {}),
  }
  return (body) => {
    const secret = bearer()
    const headers = { ...access.headers, ...(secret ? { authorization: `Bearer ${secret}` } : {}) }
    return inTime(clock, timeoutMs, (signal) => call({ ...target, headers, body }, signal))
  }
}

const pageTimeoutMs = 30_000

/** Returns a factory of HTTPS fetchers that trust a PEM CA bundle. An empty string selects the system's trust roots. */
export function pageFetcher({ clock, route }: HostedDeps): (authorities: string) => Fetch {
  const call = webhookCaller(route)
  return (authority) => async (url, bearerToken) => {
    const { hostname, port, pathname, search } = new URL(url)
    const target = { host: withoutBrackets(hostname), port: port === '' ? 443 : Number(port), path: pathname + search }
    const headers: Record<string, string> = bearerToken ? { authorization: `Bearer ${bearerToken}` } : {}
    return inTime(clock, pageTimeoutMs, (signal) =>
      call({ ...target, method: 'GET', headers, body: '', ...(authority ? { authority } : {}) }, signal),
    )
  }
}

async function inTime<T>(clock: Clock, timeoutMs: number, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const limit = new AbortController()
  const cancel = clock.timer(timeoutMs, () => limit.abort(new Error(`timed out after ${timeoutMs} ms`)))
  try {
    return await work(limit.signal)
  } catch (error) {
    throw limit.signal.aborted ? (limit.signal.reason as Error) : error
  } finally {
    cancel()
  }
}
