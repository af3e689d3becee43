/**
 * HTTP/2 connections that can be aborted while connecting. If Node's session is destroyed before its socket connects, it does not close
 * until the kernel times out, minutes later.
 */
import { type ClientHttp2Session, connect, type SecureClientSessionOptions } from 'node:http2'
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { withoutBrackets } from '../host-port.js'
import { socketPath } from '../local-socket.js'
import { checkServerName } from './server-identity.js'

export interface Connecting {
  readonly session: ClientHttp2Session
  /** Closes the session. If it has not connected yet, it fails with `cause`. */
  giveUp(cause: string): void
}

/** `target` is http://host:port, https://host:port or a local socket (local-socket.ts). */
export function connectHttp2(target: string, options: SecureClientSessionOptions): Connecting {
  const path = socketPath(target)
  const url = path ? 'http://localhost' : target
  const { protocol, hostname, port } = new URL(url)
  const host = withoutBrackets(hostname)
  const address = { host, port: Number(port || (protocol === 'https:' ? 443 : 80)) }
  const socket: Socket =
    protocol === 'https:'
      ? connectTls({
          servername: isIP(host) ? '' : host,
          checkServerIdentity: checkServerName,
          ...options,
          ...address,
          ALPNProtocols: ['h2'],
        })
      : connectTcp(path ? { path } : address)
  return {
    session: connect(url, { ...options, createConnection: () => socket }),
    giveUp: (cause) => void socket.destroy(new Error(cause)),
  }
}
