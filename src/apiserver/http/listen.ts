/**
 * The API server on the network: HTTPS with HTTP/2 and HTTP/1.1 on one port. HTTP/2 goes by node's stream interface, which
 * costs half of what its request objects do; HTTP/1.1 by request objects.
 *
 * Client certificates are asked for, never demanded: a request without one has a token or is anonymous. A certificate that the
 * CA did not sign does not end the connection: with a good token beside it the request is served, else it is Unauthorized.
 */
import { createSecureServer, type IncomingHttpHeaders, type ServerHttp2Stream, type SecureServerOptions } from 'node:http2'
import { type IncomingMessage, ServerResponse } from 'node:http'
import { type AddressInfo, Server, type Socket } from 'node:net'
import type { Duplex, Writable } from 'node:stream'
import { DEFAULT_CIPHERS } from 'node:tls'
import type { Random } from '../../base/random.js'
import type { ApiRequest, Responder } from '../handler.js'
import type { ClientCertificates } from './certificate.js'
import { compressing } from './compress.js'
import { Connections } from './connections.js'
import { indenting } from './indent.js'
import { contextByName, type NamedCertificate } from './named-certificates.js'
import { HttpRequest, type Peer, peerOf } from './request.js'
import { httpOneResponder, streamResponder, upgradeResponder } from './responders.js'

export interface ListenOptions {
  readonly host: string
  /** 0: any free one. */
  readonly port: number
  readonly cert: string | Buffer
  readonly key: string | Buffer
  /** --tls-sni-cert-key: shown instead to clients that ask for one of their names. */
  readonly namedCertificates?: readonly NamedCertificate[]
  /** What client certificates are checked against; without it none is asked for. */
  readonly clientCertificates?: ClientCertificates
  /** Ask for client certificates although what to check them against comes later (`setClientCertificates`). */
  readonly askForCertificates?: boolean
  readonly maxRequestBytes: number
  /** --http2-max-streams-per-connection */
  readonly maxStreams?: number
  /** --tls-min-version; 1.2 when left out. */
  readonly minVersion?: 'TLSv1.2' | 'TLSv1.3'
  /** --tls-cipher-suites, as OpenSSL has them. */
  readonly ciphers?: string
  /** Whether long answers are compressed for those who take that; left out: they are. */
  readonly compresses?: boolean
  /** --goaway-chance: how likely a request makes its HTTP/2 client connect anew, so that load spreads over the servers again. */
  readonly goawayChance?: { readonly chance: number; readonly random: Random }
  handle(request: ApiRequest, responder: Responder): void
}

export interface Listening {
  readonly port: number
  /** Tells every client to go on elsewhere once what it has asked for is answered. `accept`: new connections are still taken. */
  leave(how: { accept: boolean }): void
  /** Leaves and waits for running requests, at most so long. With 0 connections are cut at once. */
  close(graceMs: number): Promise<void>
  /** New certificates for new connections. */
  setCertificate(cert: string | Buffer, key: string | Buffer): void
  /** What client certificates are checked against. Who is connected is asked to connect anew. */
  setClientCertificates(clientCertificates: ClientCertificates): void
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] }

/** Large windows: a list of thousands of objects or a busy watch must not wait for the peer's permission every 64 KiB. */
const windowBytes = 8 * 2 ** 20
const keepAliveMs = 30_000
/** Of HTTP/1.1: as Go's servers take it; a selector may be long. One header of HTTP/2 has 64 KiB at most, by Node's own library. */
const headerBytesMax = 2 ** 20

/** Node's own ciphers, but AES of 128 bits first, as Go's servers have it: a busy watch spends a quarter of its time on encryption. */
const ciphers = `TLS_AES_128_GCM_SHA256:${DEFAULT_CIPHERS}`

export function listen(given: ListenOptions): Promise<Listening> {
  const options: Mutable<ListenOptions> = { ...given }
  const clientCa = options.clientCertificates?.bundle
  const tls: SecureServerOptions = {
    cert: options.cert,
    key: options.key,
    minVersion: options.minVersion ?? 'TLSv1.2',
    ciphers: options.ciphers ?? ciphers,
    // Without a list Node reads every public authority, and none of them vouches for a client here.
    ca: clientCa ?? [],
    ...(clientCa || options.askForCertificates ? { requestCert: true, rejectUnauthorized: false } : {}),
    allowHTTP1: true,
    settings: { initialWindowSize: windowBytes, maxConcurrentStreams: options.maxStreams ?? 250, enableConnectProtocol: false },
    maxSessionMemory: 64,
  }
  if (options.namedCertificates?.length) tls.SNICallback = contextByName(options.namedCertificates, tls)
  // Node reads its HTTP/1.1 limits from the server object. By default, it drops or rejects headers after the first 1,000,
  // although one of them may be Impersonate-User. As in Go, only their size is limited.
  const server = Object.assign(createSecureServer(tls), { maxHeaderSize: headerBytesMax, maxHeadersCount: 0 })
  const connections = new Connections()
  server.on('connection', (socket: Socket) => connections.greet(socket))
  server.on('session', (session) => {
    session.setLocalWindowSize(windowBytes)
    session.on('error', () => session.destroy())
    // A session's socket is a proxy, and dear to ask.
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
  const accepted = new Set<Duplex>()
  server.on('connection', (socket: Duplex) => {
    accepted.add(socket)
    socket.once('close', () => accepted.delete(socket))
  })
  server.on('tlsClientError', ignore)
  server.on('request', (request, response) => {
    onRequest(options, connections, request as unknown as IncomingMessage, response as unknown as ServerResponse)
  })
  // Whoever listens for requests is also told of every HTTP/2 stream as one, through two more objects a stream: nobody needs those.
  server.removeAllListeners('stream')
  server.on('upgrade', (raw: IncomingMessage, socket: Duplex, head: Buffer) => {
    connections.upgrade(socket)
    void onUpgrade(options, raw, socket, head)
  })
  let ending: Promise<void> | undefined
  // Not the server's own close: that ends idle HTTP/1.1 connections although a request may be on its way on one of them.
  const endListening = () => (ending ??= new Promise((resolve) => void Server.prototype.close.call(server, () => resolve())))
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen({ host: options.host, port: options.port }, () => {
      server.off('error', reject)
      resolve({
        port: (server.address() as AddressInfo).port,
        leave({ accept }) {
          if (!accept) void endListening()
          connections.leave()
        },
        async close(graceMs) {
          const ended = endListening()
          if (graceMs > 0) await connections.end(ended, graceMs)
          connections.cut()
          for (const socket of accepted) socket.destroy()
          await ended
          // What node's HTTP/1.1 side keeps besides the connections.
          server.close(() => undefined)
        },
        setCertificate: (cert, key) => server.setSecureContext(Object.assign(tls, { cert, key })),
        setClientCertificates(clientCertificates) {
          options.clientCertificates = clientCertificates
          server.setSecureContext(Object.assign(tls, { ca: clientCertificates.bundle }))
          // Whose certificate nobody knew yet would be a stranger for as long as he stays.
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
  // Its connection has ended with what brought it: nobody can be asked for a certificate, or answered.
  if (stream.destroyed) return
  const { ':method': method = 'GET', ':path': target = '/' } = headers
  const request = new HttpRequest(options, { method, target, headers, rawHeaders, peer, body: stream, answer: stream })
  options.handle(request, shaping(options, streamResponder(stream, headers['audit-id']), request, headers))
  const { goawayChance } = options
  if (goawayChance && goawayChance.random.next() < goawayChance.chance) stream.session?.close()
}

/** Answers in the shape that the client likes: compressed, set out in lines. */
function shaping(
  { compresses = true }: ListenOptions,
  responder: Responder,
  { method, path, query }: ApiRequest,
  headers: IncomingHttpHeaders,
): Responder {
  const encodings = compresses ? headers['accept-encoding'] : undefined
  return indenting(compressing(responder, method, encodings), { method, path, query, agent: headers['user-agent'] })
}

function onRequest(options: ListenOptions, connections: Connections, message: IncomingMessage, response: ServerResponse): void {
  connections.begin(message.socket, response)
  const request = requestOfMessage(options, message, response)
  options.handle(request, shaping(options, httpOneResponder(message, response), request, message.headers))
}

/** A request to change the protocol (exec, attach, port-forward): whoever serves it may take the connection over. */
async function onUpgrade(options: ListenOptions, message: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
  const response = new ServerResponse(message)
  const webSockets = message.headers.upgrade?.toLowerCase() === 'websocket' ? (await import('ws')).WebSocketServer : undefined
  options.handle(requestOfMessage(options, message, socket), upgradeResponder({ socket, head, message }, response, webSockets))
}

function requestOfMessage(options: ListenOptions, message: IncomingMessage, answer: Writable): ApiRequest {
  const { method = 'GET', url: target = '/', headers, rawHeaders } = message
  return new HttpRequest(options, { method, target, headers, rawHeaders, peer: peerOf(message.socket), body: message, answer })
}
