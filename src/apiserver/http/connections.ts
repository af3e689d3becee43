/**
 * Tracks a server's connections and closes them without losing requests. An HTTP/2 client learns from GOAWAY which requests to retry (RFC
 * 9113, 6.8). An HTTP/1.1 client gets `Connection: close` in its next response (RFC 9112, 9.6). An idle HTTP/1.1 connection stays open
 * briefly, because a request may already be in transit.
 */
import type { ServerHttp2Session } from 'node:http2'
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { TLSSocket } from 'node:tls'

/** How long an idle HTTP/1.1 connection stays open during a drain. */
const lingerMs = 300

export class Connections {
  readonly #sessions = new Set<ServerHttp2Session>()
  readonly #sockets = new Set<TLSSocket>()
  /** HTTP/1.1 connections with a request under way. */
  readonly #busy = new Set<Duplex>()
  /** HTTP/1.1 connections that close after their next response. */
  readonly #outdated = new WeakSet<Duplex>()
  /** Upgraded connections (exec, port-forward). They were authenticated at the start, so `renew` keeps them. */
  readonly #upgraded = new WeakSet<Duplex>()
  /** Clients whose TLS handshake is in progress. `#late` holds those that connected before the last `renew`. */
  readonly #handshaking = new Set<string>()
  readonly #late = new Set<string>()
  #isDraining = false

  /** Records a new TCP connection, whose handshake uses the CAs that are trusted now. */
  beginHandshake(socket: Socket): void {
    const client = clientOf(socket)
    this.#handshaking.add(client)
    socket.once('close', () => {
      this.#handshaking.delete(client)
      this.#late.delete(client)
    })
  }

  addSocket(socket: TLSSocket): void {
    this.#sockets.add(socket)
    this.#handshaking.delete(clientOf(socket))
    if (this.#late.has(clientOf(socket))) this.#outdated.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  addSession(session: ServerHttp2Session): void {
    this.#sessions.add(session)
    session.once('close', () => this.#sessions.delete(session))
    // This session was still connecting when the others were closed. Serve its first request and then close it.
    if (this.#isDraining || this.#late.has(clientOf(session.socket))) session.once('stream', () => session.close())
  }

  /** An HTTP/1.1 request begins. */
  begin(socket: Duplex, response: ServerResponse): void {
    if (this.#isDraining || this.#outdated.has(socket)) response.shouldKeepAlive = false
    this.#busy.add(socket)
    response.once('close', () => this.#busy.delete(socket))
  }

  upgrade(socket: Duplex): void {
    this.#upgraded.add(socket)
  }

  /** Makes all clients reconnect, so that they can present a certificate from a CA that was added. */
  renew(): void {
    for (const client of this.#handshaking) this.#late.add(client)
    for (const session of this.#sessions) session.close()
    const sockets = [...this.#sockets]
    for (const socket of sockets) this.#outdated.add(socket)
    setTimeout(() => this.#endIdle(sockets.filter((socket) => !this.#upgraded.has(socket))), lingerMs).unref()
  }

  /** Starts draining all connections. Requests in flight can finish. */
  leave(): void {
    if (this.#isDraining) return
    this.#isDraining = true
    for (const session of this.#sessions) session.close()
  }

  /** Drains the connections and closes idle ones after a short delay. Resolves when `closed` does, or after `graceMs`. */
  async end(closed: Promise<void>, graceMs: number): Promise<void> {
    this.leave()
    const linger = setTimeout(() => this.#endIdle(), Math.min(lingerMs, graceMs))
    let limit: NodeJS.Timeout | undefined
    const late = new Promise<void>((resolve) => {
      limit = setTimeout(resolve, graceMs)
    })
    await Promise.race([closed, late])
    clearTimeout(linger)
    clearTimeout(limit)
  }

  cut(): void {
    for (const session of this.#sessions) session.destroy()
    for (const socket of this.#sockets) socket.destroy()
  }

  #endIdle(sockets: Iterable<TLSSocket> = this.#sockets): void {
    for (const socket of sockets) if (socket.alpnProtocol !== 'h2' && !this.#busy.has(socket)) socket.end()
  }
}

function clientOf({ remoteAddress, remotePort }: Pick<Socket, 'remoteAddress' | 'remotePort'>): string {
  return `${remoteAddress} ${remotePort}`
}
