/** Loopback servers that stand between a client and an API server: an HTTP/1.1 front end, and HTTP and SOCKS5 proxies. */
import { once } from 'node:events'
import { createServer as createHttpServer, type IncomingMessage, request, type RequestListener, type ServerResponse } from 'node:http'
import { createServer as createHttpsServer, type ServerOptions } from 'node:https'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { Transport, TransportRequest } from '../../client.js'

export interface Listening {
  readonly port: number
  /** The number of connections that are open, and that were ever accepted. */
  connections(): { open: number; total: number }
  /** Breaks every connection. */
  cut(): void
  stop(): void
}

async function listen(server: Server): Promise<Listening> {
  const sockets = new Set<Socket>()
  let total = 0
  server.on('connection', (socket: Socket) => {
    total++
    sockets.add(socket)
    socket.on('error', () => undefined).once('close', () => sockets.delete(socket))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const cut = () => {
    for (const socket of sockets) socket.destroy()
  }
  const stop = () => {
    cut()
    server.close()
  }
  return { port: (server.address() as AddressInfo).port, connections: () => ({ open: sockets.size, total }), cut, stop }
}

/** Serves HTTP/1.1, with TLS if `tls` is given. */
export function serveHttp1(tls: ServerOptions | undefined, listener: RequestListener): Promise<Listening> {
  return listen(tls ? createHttpsServer(tls, listener) : createHttpServer(listener))
}

/** Passes a request on to an API server, and streams its response back. */
export async function forward(api: Transport, incoming: IncomingMessage, response: ServerResponse): Promise<void> {
  const closed = new AbortController()
  response.once('close', () => closed.abort())
  try {
    const body = await buffer(incoming)
    const { accept = '*/*', 'content-type': type = 'application/json' } = incoming.headers
    const upstream = await api.stream({
      method: incoming.method as TransportRequest['method'],
      path: incoming.url ?? '/',
      headers: { accept, 'content-type': type },
      body: body.length > 0 ? body : undefined,
      signal: closed.signal,
    })
    response.writeHead(upstream.status, { 'content-type': upstream.headers['content-type'] ?? 'text/plain' }).flushHeaders()
    for await (const chunk of upstream.body) response.write(chunk)
    response.end()
  } catch {
    response.destroy()
  }
}

export interface Proxy extends Listening {
  /** The HOST:PORT of every tunnel and the URL of every forwarded request. Whatever the host, the proxy connects to loopback. */
  readonly targets: string[]
}

function splice(client: Socket, port: number, greeting: string | Buffer): void {
  const server = connect(port, '127.0.0.1', () => {
    client.write(greeting)
    client.pipe(server).pipe(client)
  })
  server.on('error', () => undefined).once('close', () => client.destroy())
  client.once('close', () => server.destroy())
}

/** `login` is the USER:PASSWORD that it requires. */
export async function serveHttpProxy({ tls, login }: { tls?: ServerOptions; login?: string } = {}): Promise<Proxy> {
  const targets: string[] = []
  const isAllowed = ({ headers }: IncomingMessage) => !login || headers['proxy-authorization'] === `Basic ${btoa(login)}`
  const listener: RequestListener = (incoming, response) => {
    if (!isAllowed(incoming)) return void response.writeHead(407).end()
    targets.push(incoming.url ?? '')
    const { port, pathname, search } = new URL(incoming.url ?? '')
    const options = { host: '127.0.0.1', port, path: pathname + search, method: incoming.method, headers: incoming.headers, agent: false }
    const outgoing = request(options, (upstream) => upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)))
    incoming.pipe(outgoing.on('error', () => response.destroy()))
  }
  const server = tls ? createHttpsServer(tls, listener) : createHttpServer(listener)
  server.on('connect', (incoming: IncomingMessage, client: Socket) => {
    client.on('error', () => undefined)
    if (!isAllowed(incoming)) return void client.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    targets.push(incoming.url ?? '')
    splice(client, Number(incoming.url?.split(':').at(-1)), 'HTTP/1.1 200 OK\r\n\r\n')
  })
  return { ...(await listen(server)), targets }
}

/** Requires `login` (USER:PASSWORD), and accepts host names only. */
export async function serveSocksProxy(login: string): Promise<Proxy> {
  const targets: string[] = []
  const negotiate = async (client: Socket) => {
    const next = async () => (await once(client, 'data'))[0] as Buffer
    await next()
    client.write(Buffer.of(5, 2))
    const credentials = await next()
    const nameEnd = 2 + credentials.readUInt8(1)
    if (`${credentials.toString('utf8', 2, nameEnd)}:${credentials.toString('utf8', nameEnd + 1)}` !== login)
      return void client.end(Buffer.of(1, 1))
    client.write(Buffer.of(1, 0))
    const target = await next()
    const port = target.readUInt16BE(target.length - 2)
    targets.push(`${target.toString('utf8', 5, target.length - 2)}:${port}`)
    splice(client, port, Buffer.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0))
  }
  return { ...(await listen(createServer((client) => void negotiate(client).catch(() => client.destroy())))), targets }
}
