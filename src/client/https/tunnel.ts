/** Asks a proxy, over an open connection to it, for a tunnel to a server. The proxy resolves the server's name. */
import { request } from 'node:http'
import type { Socket } from 'node:net'
import { joinHostPort } from '../../base/host-port.js'
import { type Address, basicAuthorization, loginOf } from './address.js'

export const isSocks = ({ protocol }: URL): boolean => protocol.startsWith('socks')

/** Returns the header that authenticates to an HTTP proxy, if its URL has credentials. */
export function proxyHeaders(proxy: URL): Record<string, string> {
  const login = loginOf(proxy)
  return login ? { 'proxy-authorization': basicAuthorization(login) } : {}
}

/** Resolves when the socket leads to the target. */
export function openTunnel(socket: Socket, proxy: URL, target: Address): Promise<void> {
  return isSocks(proxy) ? socksTunnel(socket, proxy, target) : httpTunnel(socket, proxy, joinHostPort(target.host, target.port))
}

function httpTunnel(socket: Socket, proxy: URL, target: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const headers = { host: target, connection: 'keep-alive', ...proxyHeaders(proxy) }
    request({ method: 'CONNECT', path: target, headers, createConnection: () => socket })
      .once('connect', ({ statusCode }) => {
        if (statusCode === 200) resolve()
        else reject(new Error(`CONNECT ${target} returned HTTP ${statusCode}${statusCode === 407 ? ' (authentication required)' : ''}`))
      })
      .on('error', reject)
      .end()
  })
}

async function socksTunnel(socket: Socket, proxy: URL, destination: Address): Promise<void> {
  const { SocksClient } = await import('socks')
  // The library does not notice a socket that closed while it was loading.
  if (socket.destroyed) throw new Error('the connection was closed')
  const login = loginOf(proxy)
  await SocksClient.createConnection({
    command: 'connect',
    destination,
    existing_socket: socket,
    proxy: {
      type: 5,
      host: proxy.hostname,
      port: socket.remotePort ?? 0,
      ...(login && { userId: login.username, password: login.password }),
    },
  })
}
