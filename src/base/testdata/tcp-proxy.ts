/** A loopback TCP proxy whose traffic a test can hold back, drop or cut. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

interface Link {
  readonly client: Socket
  readonly upstream: Socket
  /** The first bytes that the client sent. */
  greeting: string
  /** Set while the client's bytes are held back. */
  held: Buffer[] | undefined
  dropsResponses: boolean
}

export class TcpProxy {
  readonly #server: Server
  readonly #links = new Set<Link>()
  /** Links that were cut on the client's side while their requests were held back. */
  readonly #late = new Set<Link>()
  #blocked: string | undefined
  #frozen = false

  private constructor(targetPort: number) {
    this.#server = createServer({ noDelay: true }, (client) => this.#accept(client, targetPort))
  }

  static async start(targetPort: number): Promise<TcpProxy> {
    const proxy = new TcpProxy(targetPort)
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening')
    return proxy
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** The number of request bytes that are held back. */
  get heldBytes(): number {
    return [...this.#links].flatMap(({ held }) => held ?? []).reduce((sum, { length }) => sum + length, 0)
  }

  /** Stops all traffic without closing a connection, as a network partition does, until `heal`. */
  freeze(): void {
    this.#frozen = true
    for (const { client, upstream } of this.#links) for (const socket of [client, upstream]) socket.pause()
  }

  /** Closes open and future connections until `heal`: all of them, or those whose first bytes contain `greeting`. */
  block(greeting = ''): void {
    this.#blocked = greeting
    for (const link of this.#links) if (link.greeting.includes(greeting)) this.#cut(link)
  }

  /** Requests on the open connections still arrive, but their responses do not. */
  dropResponses(): void {
    for (const link of this.#links) link.dropsResponses = true
  }

  /** Holds back the requests on the open connections. They outlive `reset` and arrive with `deliverLate`. */
  holdRequests(): void {
    for (const link of this.#links) link.held ??= []
  }

  /** Closes the open connections. */
  reset(): void {
    for (const link of this.#links) this.#cut(link)
  }

  /** Delivers the held requests of connections that their clients have lost. */
  deliverLate(): void {
    for (const { upstream, held = [] } of this.#late) upstream.write(Buffer.concat(held.splice(0)))
  }

  heal(): void {
    this.#blocked = undefined
    this.#frozen = false
    for (const { client, upstream } of this.#links) for (const socket of [client, upstream]) socket.resume()
    for (const { upstream } of this.#late) upstream.destroy()
    this.#late.clear()
  }

  async close(): Promise<void> {
    this.reset()
    this.heal()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  #accept(client: Socket, port: number): void {
    if (this.#blocked === '') return void client.destroy()
    const upstream = connect({ host: '127.0.0.1', port, noDelay: true })
    const link: Link = { client, upstream, greeting: '', held: undefined, dropsResponses: false }
    this.#links.add(link)
    client.on('data', (chunk: Buffer) => {
      link.greeting ||= chunk.toString('latin1', 0, 1024)
      if (this.#blocked !== undefined && link.greeting.includes(this.#blocked)) this.#cut(link)
      else if (link.held) link.held.push(chunk)
      else upstream.write(chunk)
    })
    upstream.on('data', (chunk: Buffer) => {
      if (!link.dropsResponses && !client.destroyed) client.write(chunk)
    })
    for (const socket of [client, upstream]) {
      socket.on('error', () => this.#cut(link)).on('close', () => this.#cut(link))
      if (this.#frozen) socket.pause()
    }
  }

  #cut(link: Link): void {
    if (!this.#links.delete(link)) return
    link.client.destroy()
    if (link.held) this.#late.add(link)
    else link.upstream.destroy()
  }
}
