/**
 * Negotiates the framed protocol on the etcd API port with an HTTP/1.1 upgrade (RFC 9110, 7.8). `quorate etcd` accepts the upgrade. A real
 * etcd rejects it, and the client discards the connection.
 */
import { type ClientRequest, type IncomingMessage, request as plainRequest } from 'node:http'
import { request as tlsRequest } from 'node:https'
import type { Socket } from 'node:net'
import { withoutBrackets } from '../../base/host-port.js'
import { partialChainTrust } from '../../base/node/trust.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Engine } from '../engine/engine.js'
import { serveConnection } from './server.js'

const protocol = 'quorate-store'
const path = '/quorate/store'
const answerTimeoutMs = 2_000

export interface UpgradeAddress {
  /** http://host:port or https://host:port */
  readonly url: string
  readonly tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string }
}

/** The server does not support the framed protocol. */
export class FramesNotOffered extends Error {
  override readonly name = 'FramesNotOffered'
}

/** Takes over a connection that requests the framed protocol. Any other upgrade gets a 404. */
export function acceptUpgrade(engine: Engine, message: IncomingMessage, socket: Socket): void {
  if (message.url !== path || message.headers.upgrade !== protocol)
    return void socket.end('HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n')
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`)
  serveConnection(engine, socket)
}

/** Opens a connection and upgrades it. Rejects with FramesNotOffered, or with the connection error if the server is unreachable. */
export function upgradedSocket({ url, tls = {} }: UpgradeAddress): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const options = {
      method: 'GET',
      path,
      agent: false,
      timeout: scaled(answerTimeoutMs),
      headers: { connection: 'Upgrade', upgrade: protocol },
    }
    const { protocol: scheme, hostname, port } = new URL(url)
    const target = { ...options, host: withoutBrackets(hostname), port }
    const upgradeRequest: ClientRequest =
      scheme === 'https:' ? tlsRequest({ ...target, ...tls, ...partialChainTrust, minVersion: 'TLSv1.2' }) : plainRequest(target)
    upgradeRequest.once('upgrade', (_, socket: Socket) => {
      socket.setTimeout(0)
      resolve(socket)
    })
    upgradeRequest.once('response', (response) => {
      response.destroy()
      reject(new FramesNotOffered(`${url} returned HTTP ${response.statusCode}`))
    })
    upgradeRequest.once('timeout', () => upgradeRequest.destroy(new FramesNotOffered(`${url} did not respond to an HTTP/1.1 request`)))
    upgradeRequest.once('error', (error: NodeJS.ErrnoException) => {
      // A reset or an invalid HTTP response means that a server is listening, but uses another protocol.
      const isListening = error.code === 'ECONNRESET' || error.code?.startsWith('HPE_')
      reject(isListening ? new FramesNotOffered(`${url}: ${error.message}`, { cause: error }) : error)
    })
    upgradeRequest.end()
  })
}
