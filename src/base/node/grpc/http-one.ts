/** Shares one port between gRPC, which uses HTTP/2, and HTTP/1.1 requests and upgrades. */
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http'
import type { Http2Server } from 'node:http2'
import { createServer as createPlainServer, type Server, type Socket } from 'node:net'

export interface HttpOne {
  readonly request: RequestListener
  readonly upgrade: (message: IncomingMessage, socket: Socket) => void
}

/** Every HTTP/2 connection starts with these bytes (RFC 9113, 3.4), and no HTTP/1.1 request does. */
const preface = Buffer.from('PRI ')

/** Without TLS, the first bytes of a connection identify its protocol. */
export function sharedPlaintextServer(http2: Http2Server, { request, upgrade }: HttpOne): Server {
  const http = createServer(request)
  http.on('upgrade', (message, socket) => upgrade(message, socket as Socket))
  return createPlainServer((socket) => {
    socket.on('error', () => socket.destroy())
    socket.once('data', (first: Buffer) => {
      const isHttp2 = first.subarray(0, preface.length).equals(preface)
      socket.pause()
      socket.unshift(first)
      ;(isHttp2 ? http2 : http).emit('connection', socket)
      if (!isHttp2) socket.resume()
    })
  })
}

/** With TLS, ALPN selects the protocol. */
export function serveHttpOne(server: Http2Server, { request, upgrade }: HttpOne): Http2Server {
  server.on('request', (message, response) =>
    request(message as unknown as IncomingMessage, response as unknown as ServerResponse & { req: IncomingMessage }),
  )
  // Adding a request listener makes Node report every HTTP/2 stream as a request too, but those streams belong to gRPC.
  server.removeAllListeners('stream')
  server.on('upgrade', (message: IncomingMessage, socket: Socket) => upgrade(message, socket))
  return server
}
