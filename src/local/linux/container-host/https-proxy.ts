/**
 * An HTTP proxy for image pulls that supports only CONNECT (RFC 9110). It uses this machine's network and DNS servers, and blocks its
 * loopback addresses.
 */
import { lookup } from 'node:dns/promises'
import { createServer } from 'node:http'
import { BlockList, connect, type Socket } from 'node:net'
import { rmSync } from 'node:fs'
import { messageOf } from '../../../base/errors.js'
import { withoutBrackets } from '../../../base/host-port.js'
import type { Logger } from '../../../base/logger.js'
import { join, type Relay, relay } from './relay.js'

const closed = new BlockList()
closed.addSubnet('127.0.0.0', 8, 'ipv4')
closed.addAddress('0.0.0.0', 'ipv4')
closed.addAddress('::1', 'ipv6')
closed.addAddress('::', 'ipv6')

export interface HttpsProxyOptions {
  readonly socket: string
  /** The proxy that this machine must use. Connections are forwarded to it unchanged. */
  readonly parent: string | undefined
  readonly logger: Logger
}

export async function serveHttpsProxy({ socket, parent, logger }: HttpsProxyOptions): Promise<Relay> {
  if (parent !== undefined) {
    const { hostname, port, protocol } = new URL(parent)
    return relay({ path: socket }, { host: hostname, port: Number(port || (protocol === 'https:' ? 443 : 80)) })
  }
  rmSync(socket, { force: true })
  const server = createServer((_, response) => response.writeHead(405, { allow: 'CONNECT' }).end())
  const open = new Set<Socket>()
  server.on('connection', (client: Socket) => {
    open.add(client)
    client.once('close', () => open.delete(client))
  })
  server.on('connect', (request, client: Socket, head: Buffer) => {
    client.on('error', () => client.destroy())
    tunnel(request.url ?? '', client, head).catch((error: unknown) => {
      logger.warn('Failed to connect to an image registry', { address: request.url ?? '', error: messageOf(error) })
      client.end('HTTP/1.1 502 Bad Gateway\r\n\r\n')
    })
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(socket, resolve)
  })
  return {
    close() {
      server.close()
      for (const client of open) client.destroy()
    },
  }
}

async function tunnel(target: string, client: Socket, head: Buffer): Promise<void> {
  const { hostname, port } = new URL(`https://${target}`)
  const { address, family } = await lookup(withoutBrackets(hostname))
  if (closed.check(address, family === 6 ? 'ipv6' : 'ipv4'))
    throw new Error(`the proxy does not connect to ${address}, which is a local address of the host`)
  const upstream = connect({ host: address, port: Number(port || 443), allowHalfOpen: true })
  await new Promise<void>((resolve, reject) => {
    upstream.once('connect', resolve)
    upstream.once('error', reject)
  })
  client.write('HTTP/1.1 200 Connection Established\r\n\r\n')
  upstream.write(head)
  join(client, upstream)
}
