/**
 * Routes each query to the chain of the longest matching zone, and encodes the answer. No packet can crash the server. A malformed packet
 * gets an error code or is dropped. An exception in a plugin is logged and becomes SERVFAIL.
 */
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Random } from '../base/random.js'
import { type Answer, failure, type Handler } from './answer.js'
import type { DnsLog } from './log.js'
import type { DnsMetrics } from './metrics.js'
import type { Link } from './plugin.js'
import type { Serve } from './sockets/network.js'
import { classes, rcodes, types } from './wire/constants.js'
import { labelEnd } from './wire/name.js'
import { type Client, type Query, readQuery } from './wire/reader.js'
import { MessageWriter, errorResponse } from './wire/writer.js'

/** A zone of a server block on one port. */
export interface Site {
  readonly zone: string
  readonly handler: Handler
  readonly observers: readonly Link[]
}

export interface ServerOptions {
  /** The server's name in metrics, such as "dns://:53". */
  readonly name: string
  readonly sites: readonly Site[]
  /** The observers of queries that match no zone. */
  readonly unmatched: readonly Link[]
  readonly clock: Clock
  readonly random: Random
  readonly log: DnsLog
  readonly metrics: DnsMetrics
}

const depthMax = 8

const refusing: Handler = () => failure(rcodes.REFUSED)

export class DnsServer {
  readonly #options: ServerOptions
  readonly #sites: ReadonlyMap<string, Site>
  readonly #writer: MessageWriter
  readonly #unmatchedSite: Site
  /** The listening port, or 0 until the server listens. */
  port = 0

  constructor(options: ServerOptions) {
    this.#options = options
    this.#sites = new Map(options.sites.map((site) => [site.zone, site]))
    this.#writer = new MessageWriter(options.random)
    this.#unmatchedSite = { zone: 'dropped', handler: refusing, observers: options.unmatched }
  }

  readonly serve: Serve = (bytes, client, send) => {
    const startedAtMs = this.#options.clock.monotonic()
    const packet = readQuery(bytes, client)
    if (!packet) return false
    if ('refuse' in packet) {
      send(errorResponse(bytes, rcodes[packet.refuse]))
      return true
    }
    const { query } = packet
    const site = this.#siteOf(query.key)
    const finish = (answer: Answer) => this.#finish(site, query, answer, startedAtMs, send)
    const answer = this.#handle(site, query)
    if (answer instanceof Promise) answer.then(finish, (error: unknown) => finish(this.#internalError(error)))
    else finish(answer)
    return true
  }

  /** Resolves an internal query through the same chain, without encoding it. */
  async resolve(query: Query): Promise<Answer> {
    // A CNAME can lead back to itself, for example through a rewrite.
    if (query.depth > depthMax) return failure(rcodes.SERVFAIL)
    try {
      return await this.#handle(this.#siteOf(query.key), query)
    } catch (error) {
      return this.#internalError(error)
    }
  }

  #handle(site: Site, query: Query): Answer | Promise<Answer> {
    if (query.edns !== undefined && query.edns.version !== 0) return failure(rcodes.BADVERS)
    if (query.class !== classes.IN) return failure(rcodes.REFUSED)
    // Zone transfers are rejected, because the transfer plugin is not implemented.
    if (query.type === types.AXFR || query.type === types.IXFR) return failure(rcodes.REFUSED)
    try {
      return site.handler(query)
    } catch (error) {
      return this.#internalError(error)
    }
  }

  #internalError(error: unknown): Answer {
    const { metrics, log } = this.#options
    metrics.panics.inc()
    log.error(
      `Recovered from an internal error in the server: ${error instanceof Error ? (error.stack ?? error.message) : messageOf(error)}`,
    )
    return failure(rcodes.SERVFAIL)
  }

  #siteOf(key: string): Site {
    for (let from = 0; from < key.length; ) {
      const site = this.#sites.get(from === 0 ? key : key.slice(from))
      if (site) return site
      from = labelEnd(key, from) + 1
    }
    return this.#sites.get('.') ?? this.#unmatchedSite
  }

  #finish(site: Site, query: Query, answer: Answer, startedAtMs: number, send: (reply: Buffer) => void): void {
    let reply: Buffer
    try {
      reply = this.#writer.answer(query, answer)
    } catch (error) {
      reply = this.#writer.answer(query, this.#internalError(error))
    }
    send(reply)
    if (site.observers.length === 0) return
    const event = {
      query,
      answer,
      server: this.#options.name,
      zone: site.zone,
      sizeBytes: reply.length,
      truncated: ((reply[2] as number) & 2) !== 0,
      elapsedMs: this.#options.clock.monotonic() - startedAtMs,
    }
    for (const observer of site.observers) observer.observe?.(event)
  }
}

export function isIpv4(client: Client): boolean {
  return !client.address.includes(':')
}
