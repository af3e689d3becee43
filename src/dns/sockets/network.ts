/** The network operations that the server needs. Tests replace them with a fake. */
import type { Client } from '../wire/reader.js'

export interface Network {
  /** Serves DNS over UDP and TCP on one port. An empty `host` means all addresses, and port 0 picks a free port. */
  listen(host: string, port: number, serve: Serve): Promise<Listening>
  /** Starts an HTTP server for probes and metrics. */
  http(host: string, port: number, page: (path: string) => HttpPage | undefined): Promise<Listening>
  /** Sends a GET request to a local HTTP server, and resolves with the status code. */
  httpStatus(host: string, port: number, path: string, timeoutMs: number): Promise<number>
  udp(to: Peer, handlers: PeerHandlers): Connection
  /** Connects over TCP, or over TLS if `to.tls` is set. Messages have a length prefix. */
  stream(to: Peer, handlers: PeerHandlers): Connection
  /** Returns the host's addresses, except for loopback. */
  localAddresses(): readonly string[]
}

/** Handles a packet. Returns false if it drops the packet, and otherwise calls `send` once, now or later. It never throws. */
export type Serve = (bytes: Buffer, client: Client, send: (reply: Buffer) => void) => boolean

export interface Listening {
  readonly port: number
  close(): Promise<void>
}

export interface HttpPage {
  readonly status: number
  readonly type?: string
  readonly body: string
}

export interface Peer {
  readonly host: string
  readonly port: number
  readonly tls?: { readonly serverName?: string; readonly ca?: string; readonly cert?: string; readonly key?: string }
}

export interface PeerHandlers {
  message(bytes: Buffer): void
  /** Called when the connection has failed or the peer has closed it. */
  closed(error: Error): void
}

export interface Connection {
  send(bytes: Buffer): void
  close(): void
}
