/**
 * HTTP/2 connections that can be given up while they are made. Node's own cannot: a session that is destroyed before its socket has
 * connected never closes, and who waits for it waits until the kernel loses its patience with a dead host, minutes later.
 */
import { type ClientHttp2Session, connect, type SecureClientSessionOptions } from 'node:http2'
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { socketPath } from '../local-socket.js'

export interface Connecting {
  readonly session: ClientHttp2Session
  /** Ends it, connected or not: the session closes, with this cause as its error when it was not connected yet. */
  giveUp(cause: string): void
}

/** `url`: http://host:port or https://host:port, or a local socket (local-socket.ts). */
export function connectHttp2(target: string, options: SecureClientSessionOptions): Connecting {
  const path = socketPath(target)
  const url = path ? 'http://localhost' : target
  const { protocol, hostname, port } = new URL(url)
  const host = hostname.replace(/^\[|\]$/g, '')
  const address = { host, port: Number(port || (protocol === 'https:' ? 443 : 80)) }
  const socket: Socket =
    protocol === 'https:'
      ? connectTls({ servername: isIP(host) ? '' : host, ...options, ...address, ALPNProtocols: ['h2'] })
      : connectTcp(path ? { path } : address)
  return {
    session: connect(url, { ...options, createConnection: () => socket }),
    giveUp: (cause) => void socket.destroy(new Error(cause)),
  }
}
