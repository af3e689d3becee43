/**
 * Proxies a request to change the protocol (WebSocket, SPDY). The two connections are joined only after the backend responds with 101.
 * A backend that declines still parses HTTP, on a connection that it trusts as the API server's, so the client must not be able to
 * write to that connection.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Responder } from '../handler.js'
import type { Dialer, Endpoint, SentHeaders } from './dial.js'
import { type Call, relayResponse, unreachable } from './exchange.js'

export interface Upgrade {
  readonly path: string
  /** The headers for the backend, apart from Connection and Upgrade. */
  readonly headers: SentHeaders
  readonly takeOver: NonNullable<Responder['takeOver']>
}

interface UpgradeResponse {
  readonly response: IncomingMessage
  /** The first bytes of the new protocol. Undefined if the backend declined. */
  readonly head?: Buffer
}

export async function splice(dialer: Dialer, endpoint: Endpoint, upgrade: Upgrade, call: Call): Promise<void> {
  const fail = (error: unknown): never => {
    throw unreachable(dialer, endpoint, error)
  }
  const far = await dialer.connect(endpoint).catch(fail)
  const { response, head } = await requestUpgrade(far, dialer.authority(endpoint), upgrade, call).catch(fail)
  if (!head) return relayResponse(response, call).finally(() => far.destroy())
  const { socket: near, head: clientHead } = upgrade.takeOver()
  near.write(statusAndHeaders(response), 'latin1')
  near.write(head)
  far.write(clientHead)
  join(near, far)
  join(far, near)
}

function requestUpgrade(far: Socket, host: string, { path, headers }: Upgrade, { request }: Call): Promise<UpgradeResponse> {
  return new Promise((resolve, reject) => {
    const sent = httpRequest({
      createConnection: () => far,
      method: request.method,
      path,
      headers: { ...headers, host, connection: 'Upgrade', upgrade: request.credentials.header('upgrade') ?? '' },
    })
    // Until the connections are joined, nothing else closes the backend's connection when the client leaves.
    const abandon = (): void => void sent.destroy()
    request.signal.addEventListener('abort', abandon, { once: true })
    sent.once('upgrade', (response, _, head) => {
      request.signal.removeEventListener('abort', abandon)
      resolve({ response, head })
    })
    sent.once('response', (response) => resolve({ response }))
    sent.on('error', reject)
    sent.end()
    if (request.signal.aborted) abandon()
  })
}

function statusAndHeaders({ statusMessage = '', rawHeaders }: IncomingMessage): string {
  const headers = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  return `HTTP/1.1 101 ${statusMessage}\r\n${headers.join('')}\r\n`
}

function join(from: Duplex, to: Duplex): void {
  from.pipe(to)
  from.on('error', () => to.destroy())
  from.once('close', () => {
    // Use `end` instead of `destroy`, so that buffered data is still delivered.
    if (!to.writableEnded) to.end()
    // Discard what the other side still sends. If it is blocked on a write, it cannot finish closing.
    to.unpipe(from).resume()
  })
}
