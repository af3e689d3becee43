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
import { type ExtenderConfig, timeoutMsOf, usesTls } from '../../scheduler/config/extenders.js'
import type { Post } from '../../scheduler/extenders/extender.js'

type Deps = Pick<HostedDeps, 'clock' | 'logger' | 'resolvePath'>

const idleMs = 30_000
/** A response can repeat the nodes of its request, so it may be this much larger than twice the request. */
const extraBytesMax = 10 * 2 ** 20

/** Throws ConfigError for unusable TLS settings. Aborting `signal` ends all calls and closes the connections. */
export function extenderTransport(config: ExtenderConfig, deps: Deps, signal: AbortSignal): Post {
  const { hostname, port } = new URL(config.urlPrefix ?? '')
  const isTls = usesTls(config)
  const target = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || (isTls ? 443 : 80)) }
  const pooling = { keepAlive: true, timeout: idleMs }
  const agent = isTls ? new HttpsAgent({ ...pooling, ...tlsOptionsOf(config, target.host, deps) }) : new HttpAgent(pooling)
  signal.addEventListener('abort', () => agent.destroy(), { once: true })
  return (url, body) =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted()
      const length = Buffer.byteLength(body)
      const headers = { 'content-type': 'application/json', 'content-length': length }
      const request = (isTls ? httpsRequest : httpRequest)(url, { method: 'POST', agent, headers })
      const fail = (why: string): void => {
        cancel()
        reject(new Error(`Post "${url}": ${why}`))
        request.destroy()
      }
      const cancel = deps.clock.timer(timeoutMsOf(config), () => fail('context deadline exceeded'))
      request.on('error', (error) => fail(dialText(error, target)))
      request.on('response', (response) => {
        const bytesMax = extraBytesMax + 2 * length
        const parts: Buffer[] = []
        let bytes = 0
        response.on('data', (part: Buffer) => {
          bytes += part.length
          if (bytes > bytesMax) fail(`the response is larger than ${bytesMax} bytes`)
          else parts.push(part)
        })
        response.on('error', (error) => fail(dialText(error, target)))
        response.on('end', () => {
          cancel()
          resolve({ status: response.statusCode ?? 0, body: Buffer.concat(parts).toString('utf8') })
        })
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
