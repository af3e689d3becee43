/** Connects to a scheduler extender over HTTP or HTTPS, with bounds on the time and the size of each response. */
import { Agent as HttpAgent, request as httpRequest } from 'node:http'
import { Agent as HttpsAgent, type AgentOptions, request as httpsRequest } from 'node:https'
import { isIP } from 'node:net'
import { createSecureContext } from 'node:tls'
import { messageOf } from '../../base/errors.js'
import { dialText } from '../../base/node/dial-text.js'
import { identityCheck } from '../../base/node/server-identity.js'
import { partialChainTrust, systemCertificates } from '../../base/node/trust.js'
import { pemCertificates } from '../../base/pem.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagPath } from '../../component-base/flags/flag-files.js'
import { warning } from '../../base/warning.js'
import { ConfigError } from '../../scheduler/config/config.js'
import { type ExtenderConfig, timeoutMsOf } from '../../scheduler/config/extenders.js'
import type { Post } from '../../scheduler/extenders/extender.js'

type Deps = Pick<HostedDeps, 'clock' | 'logger' | 'resolvePath'>

const idleMs = 30_000
/** A response can repeat the nodes of its request, so it may be this much larger than twice the request. */
const extraBytesMax = 10 * 2 ** 20

/** Go's HTTP client gives up after this many requests. */
const requestsMax = 10
const redirectsToGet = new Set([301, 302, 303])
const redirectsWithBody = new Set([307, 308])

interface Call {
  readonly url: URL
  /** Is undefined for a GET. */
  readonly body: string | undefined
  readonly agent: HttpAgent
  readonly bytesMax: number
  readonly signal: AbortSignal
}

/** Throws ConfigError for unusable TLS settings. Aborting `signal` ends all calls and closes the connections. */
export function extenderTransport(config: ExtenderConfig, deps: Deps, signal: AbortSignal): Post {
  const newAgent = (url: URL): HttpAgent => {
    const pooling = { keepAlive: true, timeout: idleMs }
    return url.protocol === 'https:'
      ? new HttpsAgent({ ...pooling, ...tlsOptionsOf(config, targetOf(url).host, deps) })
      : new HttpAgent(pooling)
  }
  const own = new URL(config.urlPrefix ?? '')
  const agents = new Map([[own.origin, newAgent(own)]])
  const agentOf = (url: URL): HttpAgent => {
    const agent = agents.get(url.origin) ?? newAgent(url)
    agents.set(url.origin, agent)
    return agent
  }
  const close = (): void => {
    for (const agent of agents.values()) agent.destroy()
  }
  signal.addEventListener('abort', close, { once: true })
  return async (firstUrl, firstBody) => {
    const deadline = new AbortController()
    const cancel = deps.clock.timer(timeoutMsOf(config), () => deadline.abort())
    const bytesMax = extraBytesMax + 2 * Buffer.byteLength(firstBody)
    let url = new URL(firstUrl)
    let body: string | undefined = firstBody
    try {
      for (let count = 0; count < requestsMax; count++) {
        signal.throwIfAborted()
        const { location, ...response } = await send({ url, body, agent: agentOf(url), bytesMax, signal: deadline.signal })
        if (!location || !(redirectsToGet.has(response.status) || redirectsWithBody.has(response.status))) return response
        url = new URL(location, url)
        if (redirectsToGet.has(response.status)) body = undefined
      }
      throw new Error(`stopped after ${requestsMax} redirects`)
    } catch (error) {
      throw new Error(`Post "${firstUrl}": ${deadline.signal.aborted ? 'context deadline exceeded' : messageOf(error)}`, { cause: error })
    } finally {
      cancel()
    }
  }
}

function targetOf({ protocol, hostname, port }: URL): { readonly host: string; readonly port: number } {
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || (protocol === 'https:' ? 443 : 80)) }
}

function send({ url, body, agent, bytesMax, signal }: Call): Promise<{ status: number; body: string; location: string | undefined }> {
  return new Promise((resolve, reject) => {
    const post = body !== undefined && {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) },
    }
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, { ...post, agent, signal })
    const fail = (why: string): void => {
      reject(new Error(why))
      request.destroy()
    }
    request.on('error', (error) => fail(dialText(error, targetOf(url))))
    request.on('response', (response) => {
      const parts: Buffer[] = []
      let bytes = 0
      response.on('data', (part: Buffer) => {
        bytes += part.length
        if (bytes > bytesMax) fail(`the response is larger than ${bytesMax} bytes`)
        else parts.push(part)
      })
      response.on('error', (error) => fail(dialText(error, targetOf(url))))
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, body: Buffer.concat(parts).toString('utf8'), location: response.headers.location }),
      )
    })
    request.end(body)
  })
}

function tlsOptionsOf({ urlPrefix, enableHTTPS, tlsConfig }: ExtenderConfig, host: string, { logger, resolvePath }: Deps): AgentOptions {
  const invalid = (why: string): ConfigError => new ConfigError(`tlsConfig of the extender ${urlPrefix}: ${why}`)
  const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((part) => {
    const [data, file] = [tlsConfig?.[`${part}Data`], tlsConfig?.[`${part}File`]]
    if (data) return Buffer.from(data, 'base64').toString('utf8')
    return file ? readFlagPath('config', resolvePath(file)) : undefined
  })
  if (ca !== undefined && tlsConfig?.insecure) throw invalid('specifying a root certificates file with the insecure flag is not allowed')
  if (ca !== undefined && pemCertificates(ca).length === 0) throw invalid('the CA has no PEM certificate')
  if (!cert !== !key) throw invalid('a client certificate and its key must be specified together')
  // Kubernetes also skips the verification with enableHTTPS and no CA.
  const isInsecure = Boolean(tlsConfig?.insecure || (enableHTTPS && ca === undefined))
  if (isInsecure)
    logger.warn(warning('The certificate of an extender is not verified. To verify it, set tlsConfig.caFile.', { sameAs: 'Kubernetes' }), {
      extender: urlPrefix,
    })
  const name = tlsConfig?.serverName || host
  try {
    const trust = isInsecure ? {} : { ca: ca ?? systemCertificates(), ...partialChainTrust }
    return {
      secureContext: createSecureContext({ ...trust, ...(cert && key ? { cert, key } : {}) }),
      rejectUnauthorized: !isInsecure,
      checkServerIdentity: identityCheck(name),
      ...(isIP(name) ? {} : { servername: name }),
    }
  } catch (error) {
    throw invalid(`cannot load the client certificate and key: ${messageOf(error)}`)
  }
}
