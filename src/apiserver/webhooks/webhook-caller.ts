/** Calls webhooks over HTTPS; connections are kept for the next call. */
import { request as httpsRequest } from 'node:https'
import { joinHostPort } from '../../base/host-port.js'
import { dialText } from '../../base/node/dial-text.js'
import { type VerifiedOptions, VerifyingAgent } from '../../pki/verify/verified-tls.js'
import { type WebhookCall, type WebhookCaller, WebhookStatusError } from '../admission/webhooks/caller.js'
import { type Dial, dialingAgent } from '../../base/node/dialing-agent.js'

const idleMs = 30_000
/** Limits the size of a response, which normally holds only a decision or a patch. */
const responseBytesMax = 10 * 2 ** 20

/** `route` maps a host to the one to dial. */
export function webhookCaller(route: (host: string) => string = (host) => host, dial?: Dial): WebhookCaller {
  const agent = dialingAgent(new VerifyingAgent({ keepAlive: true, timeout: idleMs }), dial)
  return (call, signal) =>
    new Promise((resolve, reject) => {
      const request = httpsRequest(
        {
          method: call.method ?? 'POST',
          host: route(call.host),
          port: call.port,
          path: call.path,
          agent,
          signal,
          headers: {
            ...call.headers,
            host: joinHostPort(call.serverName ?? call.host, call.port),
            'content-type': 'application/json',
            accept: 'application/json',
            'content-length': Buffer.byteLength(call.body),
          },
          ...tlsOptions(call),
        },
        (response) => {
          const parts: Buffer[] = []
          let bytes = 0
          response.on('data', (part: Buffer) => {
            bytes += part.length
            if (bytes > responseBytesMax) request.destroy(new Error(`the response is larger than ${responseBytesMax} bytes`))
            else parts.push(part)
          })
          response.on('error', reject)
          response.on('end', () => {
            const text = Buffer.concat(parts).toString('utf8')
            const status = response.statusCode ?? 0
            if (status >= 200 && status < 300) resolve(text)
            else reject(new WebhookStatusError(statusMessage(status, text, response.headers['content-type'])))
          })
        },
      )
      request.on('error', (error) => reject(new Error(dialText(error, call))))
      request.end(call.body)
    })
}

/** client-go's messages for specific status codes. */
const statusMessages: ReadonlyMap<number, string> = new Map([
  [400, 'the server rejected our request for an unknown reason'],
  [401, 'the server has asked for the client to provide credentials'],
  [404, 'the server could not find the requested resource'],
  [405, 'the server does not allow this method on the requested resource'],
  [429, 'the server has received too many requests and has asked us to try again later'],
  [503, 'the server is currently unable to handle the request'],
])

/** Returns the message for an error response. It quotes the body only if that is text. */
function statusMessage(status: number, text: string, type = 'text/plain'): string {
  const known = statusMessages.get(status)
  if (known) return known
  const shown = type.startsWith('text/') ? text.trim().slice(0, 2048) : 'unknown'
  return `an error on the server (${JSON.stringify(shown)}) has prevented the request from succeeding`
}

function tlsOptions({ host, serverName = host, authority, client, insecure }: WebhookCall): VerifiedOptions {
  return { ...client, server: { name: serverName, caBundle: authority, insecure }, ALPNProtocols: ['http/1.1'] }
}
