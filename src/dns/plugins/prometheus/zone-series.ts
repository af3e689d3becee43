/**
 * The metric series of one server and zone. They are cached by numeric keys, because building the labels would cost more than answering the
 * query.
 */
import type { DnsMetrics } from '../../metrics.js'
import type { Answered } from '../../plugin.js'
import { isIpv4 } from '../../server.js'
import { isKnownType, rcodeName, typeName } from '../../wire/constants.js'
import type { Client } from '../../wire/reader.js'

type Observe = (value: number) => void

interface TransportSeries {
  readonly requestSize: Observe
  readonly responseSize: Observe
  /** The request counters, keyed by IP family and query type. */
  readonly requests: Map<number, () => void>
}

export class ZoneSeries {
  readonly #metrics: DnsMetrics
  readonly #labels: readonly string[]
  readonly #duration: Observe
  readonly #dnssec: () => void
  readonly #transports: Readonly<Record<Client['transport'], TransportSeries>>
  /** The response counters, keyed by plugin and then by response code. */
  readonly #responses = new Map<string, Map<number, () => void>>()

  constructor(metrics: DnsMetrics, server: string, zone: string) {
    this.#metrics = metrics
    this.#labels = [server, zone, '']
    this.#duration = metrics.requestDuration.of(this.#labels)
    this.#dnssec = metrics.doRequests.of(this.#labels)
    const transport = (name: Client['transport']): TransportSeries => ({
      requestSize: metrics.requestSize.of([...this.#labels, name]),
      responseSize: metrics.responseSize.of([...this.#labels, name]),
      requests: new Map(),
    })
    this.#transports = { udp: transport('udp'), tcp: transport('tcp') }
  }

  observe({ query, answer, sizeBytes, elapsedMs }: Answered): void {
    const { requests, requestSize, responseSize } = this.#transports[query.client.transport]
    // Unknown types share one series, so that clients cannot inflate the cardinality.
    const type = isKnownType(query.type) ? query.type : -1
    const family = isIpv4(query.client) ? 1 : 2
    const request = type * 4 + family
    let count = requests.get(request)
    if (!count) {
      const name = type < 0 ? 'other' : typeName(type)
      requests.set(request, (count = this.#metrics.requests.of([...this.#labels, query.client.transport, String(family), name])))
    }
    count()
    this.#response(answer.plugin ?? '', answer.rcode)()
    this.#duration(elapsedMs / 1000)
    requestSize(query.bytes.length)
    responseSize(sizeBytes)
    if (query.dnssec) this.#dnssec()
  }

  #response(plugin: string, rcode: number): () => void {
    let byCode = this.#responses.get(plugin)
    if (!byCode) this.#responses.set(plugin, (byCode = new Map()))
    let count = byCode.get(rcode)
    if (!count) byCode.set(rcode, (count = this.#metrics.responses.of([...this.#labels, rcodeName(rcode), plugin])))
    return count
  }
}
