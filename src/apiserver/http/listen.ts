/**
 * Serves HTTP/2 and HTTP/1.1 over TLS on one port. HTTP/2 uses the stream API of Node.js, which costs half as much as request objects.
 *
 * Client certificates are requested but not required. An untrusted certificate does not close the connection. Its requests get 401 unless
 * they also have a valid token.
 */
import { createSecureServer, type IncomingHttpHeaders, type ServerHttp2Stream, type SecureServerOptions } from 'node:http2'
import { type IncomingMessage, ServerResponse } from 'node:http'
import { type AddressInfo, Server, type Socket } from 'node:net'
import type { Duplex, Writable } from 'node:stream'
import { DEFAULT_CIPHERS } from 'node:tls'
import { listenHost } from '../../base/node/listen-host.js'
import type { Random } from '../../base/random.js'
import type { ApiRequest, Responder } from '../handler.js'
import type { ClientCertificates } from './certificate.js'
import { compressing, compressingWatch } from './compress.js'
import { Connections } from './connections.js'
import { lostAddresses } from './lost-address.js'
import { indenting } from './indent.js'
import { contextByName, type NamedCertificate } from './named-certificates.js'
import { HttpRequest, type Peer, peerOf } from './request.js'
import { httpOneResponder, streamResponder, upgradeResponder } from './responders.js'

export interface ListenOptions {
  readonly host: string
  /** Zero selects a free port. */
  readonly port: number
  readonly cert: string | Buffer
  readonly key: string | Buffer
  /** Certificates for clients that request a matching server name (--tls-sni-cert-key). */
  readonly namedCertificates?: readonly NamedCertificate[]
  /** Verifies client certificates. Without it, the server does not request any. */
  readonly clientCertificates?: ClientCertificates
  /** Requests client certificates even before `setClientCertificates` has supplied the CAs. */
  readonly askForCertificates?: boolean
  readonly maxRequestBytes: number
  /** --http2-max-streams-per-connection */
  readonly maxStreams?: number
  /** The value of --tls-min-version. Defaults to TLS 1.2. */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3'
  /** The value of --tls-cipher-suites, in OpenSSL's format. */
  readonly ciphers?: string
  /** Whether to compress large responses for clients that accept gzip. Defaults to true. */
  readonly compresses?: boolean
  /** Whether to compress watches that start with a list. Defaults to false. */
  readonly compressesWatches?: boolean
  /** The probability of sending GOAWAY after an HTTP/2 request, which rebalances clients across servers (--goaway-chance). */
  readonly goawayChance?: { readonly chance: number; readonly random: Random }
  /** While it returns true, each connection closes after its next request, so that a load balancer can move the client. */
  readonly shedsClients?: () => boolean
  handle(request: ApiRequest, responder: Responder): void
}

export interface Listening {
  readonly port: number
  /** Starts draining the connections. With `accept`, the server still accepts new ones. */
  leave(how: { accept: boolean }): void
  /** Drains the connections for up to `graceMs` and then destroys the rest. */
  close(graceMs: number): Promise<void>
  /** Replaces the serving certificate for new connections. */
  setCertificate(cert: string | Buffer, key: string | Buffer): void
  /** Replaces the named certificates for new connections. */
  setNamedCertificates(certificates: readonly NamedCertificate[]): void
  /** Replaces the client CAs and makes existing clients reconnect. */
  setClientCertificates(clientCertificates: ClientCertificates): void
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

/** The HTTP/2 flow control window. With the default of 64 KiB, large lists and busy watches would keep waiting for window updates. */
const windowBytes = 8 * 2 ** 20
const keepAliveMs = 30_000
/** The limit on a request's headers, which matches Go's and fits long selectors. Node.js limits each HTTP/2 header to 64 KiB. */
const headerBytesMax = 2 ** 20
/** Upstream's limit. Each group of an impersonated or proxied user is one header, and Node.js allows only 128 in HTTP/2 by default. */
const headerCountMax = 16_384

/** Prefers AES-128, as Go does, because a busy watch spends a quarter of its time on encryption. */
const ciphers = `TLS_AES_128_GCM_SHA256:${DEFAULT_CIPHERS}`

export function listen(given: ListenOptions): Promise<Listening> {
  const options: Mutable<ListenOptions> = { ...given }
  const clientCa = options.clientCertificates?.bundle
  const tls: SecureServerOptions = {
    cert: options.cert,
    key: options.key,
    minVersion: options.minVersion ?? 'TLSv1.2',
    ciphers: options.ciphers ?? ciphers,
    // Without a list, Node.js would load the public root CAs, which must not authenticate clients.
    ca: clientCa ?? [],
    ...(clientCa || options.askForCertificates ? { requestCert: true, rejectUnauthorized: false } : {}),
    allowHTTP1: true,
    settings: {
      initialWindowSize: windowBytes,
      maxConcurrentStreams: options.maxStreams ?? 250,
      maxHeaderListSize: headerBytesMax,
      enableConnectProtocol: false,
    },
    maxHeaderListPairs: headerCountMax,
    maxSessionMemory: 64,
  }
  let selectContext = contextByName(options.namedCertificates ?? [], tls)
  if (options.namedCertificates?.length) tls.SNICallback = (name, done) => selectContext(name, done)
  // Node reads its HTTP/1.1 limits from the server object. By default, it drops or rejects headers after the first 1,000,
  // although one of them may be Impersonate-User. As in Go, only their size is limited.
  const server = Object.assign(createSecureServer(tls), { maxHeaderSize: headerBytesMax, maxHeadersCount: 0 })
  const connections = new Connections()
  server.on('connection', (socket: Socket) => connections.beginHandshake(socket))
  server.on('session', (session) => {
    session.setLocalWindowSize(windowBytes)
    session.on('error', () => session.destroy())
    // Read the peer once, because `session.socket` is a proxy with slow property access.
    const peer = peerOf(session.socket)
    session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders, _: number, rawHeaders: readonly string[]) =>
      onStream(options, peer, stream, headers, rawHeaders),
    )
    connections.addSession(session)
  })
  server.on('secureConnection', (socket) => {
    connections.addSocket(socket)
    socket.setNoDelay(true)
    socket.setKeepAlive(true, keepAliveMs)
    socket.on('error', () => socket.destroy())
  })
  // `connections` learns of a socket only after its TLS handshake. One that outlived `close` would keep it from finishing.
  const accepted = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    accepted.add(socket)
    socket.once('close', () => accepted.delete(socket))
  })
  server.on('tlsClientError', ignore)
  server.on('request', (request, response) => {
    onRequest(options, connections, request as unknown as IncomingMessage, response as unknown as ServerResponse)
  })
  // A 'request' listener makes Node.js create two compatibility objects for every HTTP/2 stream. Remove that unneeded adapter.
  server.removeAllListeners('stream')
  server.on('upgrade', (raw: IncomingMessage, socket: Duplex, head: Buffer) => {
    connections.upgrade(socket)
    void onUpgrade(options, raw, socket, head)
  })
  let ending: Promise<void> | undefined
  // The HTTP server's own `close` would end idle HTTP/1.1 connections, although a request may be in transit.
  const endListening = () => (ending ??= new Promise((resolve) => void Server.prototype.close.call(server, () => resolve())))
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen({ host: listenHost(options.host), port: options.port }, () => {
      server.off('error', reject)
      resolve({
        port: (server.address() as AddressInfo).port,
        leave({ accept }) {
          if (!accept) void endListening()
          connections.leave()
        },
        async close(graceMs) {
          const ended = endListening()
          const isLost = lostAddresses()
          for (const socket of accepted) if (isLost(socket.localAddress)) socket.destroy()
          if (graceMs > 0) await connections.end(ended, graceMs)
          connections.cut()
          for (const socket of accepted) socket.destroy()
          await ended
          // Release the remaining HTTP/1.1 resources of Node.js.
          server.close(() => undefined)
        },
        setCertificate: (cert, key) => server.setSecureContext(Object.assign(tls, { cert, key })),
        setNamedCertificates(certificates) {
          selectContext = contextByName(certificates, tls)
          options.namedCertificates = certificates
        },
        setClientCertificates(clientCertificates) {
          options.clientCertificates = clientCertificates
          server.setSecureContext(Object.assign(tls, { ca: clientCertificates.bundle ?? [] }))
          selectContext = contextByName(options.namedCertificates ?? [], tls)
          // A client may have withheld its certificate, because the server did not name its CA.
          connections.renew()
        },
      })
    })
  })
}

const ignore = () => undefined

function onStream(
  options: ListenOptions,
  peer: Peer,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  rawHeaders: readonly string[],
): void {
  stream.on('error', ignore)
  // The connection has already closed, so there is no certificate to read and no way to respond.
  if (stream.destroyed) return
  const { ':method': method = 'GET', ':path': target = '/' } = headers
  const request = new HttpRequest(options, { method, target, headers, rawHeaders, peer, body: stream, answer: stream })
  options.handle(request, shaping(options, streamResponder(stream, headers['audit-id']), request, headers))
  const { goawayChance, shedsClients } = options
  if (shedsClients?.() || (goawayChance && goawayChance.random.next() < goawayChance.chance)) stream.session?.close()
}

/** Wraps a responder with the compression and pretty-printing that the client requests. */
function shaping(
  { compresses = true, compressesWatches = false }: ListenOptions,
  responder: Responder,
  { method, path, query }: ApiRequest,
  headers: IncomingHttpHeaders,
): Responder {
  const encodings = headers['accept-encoding']
  const whole = compresses ? compressing(responder, method, encodings) : responder
  return indenting(compressesWatches ? compressingWatch(whole, query, encodings) : whole, {
    method,
    path,
    query,
    agent: headers['user-agent'],
  })
}

function onRequest(options: ListenOptions, connections: Connections, message: IncomingMessage, response: ServerResponse): void {
  if (options.shedsClients?.()) response.shouldKeepAlive = false
  connections.begin(message.socket, response)
  const request = requestOfMessage(options, message, response)
  options.handle(request, shaping(options, httpOneResponder(message, response), request, message.headers))
}

/** Handles a protocol upgrade (exec, attach, port-forward). The handler can take over the connection. */
async function onUpgrade(options: ListenOptions, message: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
  const response = new ServerResponse(message)
  const webSockets = message.headers.upgrade?.toLowerCase() === 'websocket' ? (await import('ws')).WebSocketServer : undefined
  options.handle(requestOfMessage(options, message, socket), upgradeResponder({ socket, head, message }, response, webSockets))
}

function requestOfMessage(options: ListenOptions, message: IncomingMessage, answer: Writable): ApiRequest {
  const { method = 'GET', url: target = '/', headers, rawHeaders } = message
  return new HttpRequest(options, { method, target, headers, rawHeaders, peer: peerOf(message.socket), body: message, answer })
}
