/** Records request metrics with upstream's names and labels. */
import type { Clock } from '../base/clock.js'
import type { Counter, Histogram, Metrics } from '../base/metrics.js'
import type { ApiRequest } from './handler.js'
import type { RequestInfo } from './request-info.js'

const labels = ['component', 'dry_run', 'group', 'resource', 'scope', 'subresource', 'verb', 'version']
/** Response size buckets, from 1 kB to 1 GB. */
const sizeBuckets = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9]

const methods = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT'])

/** Upstream labels writes with the HTTP method instead of the verb. */
const verbs: ReadonlyMap<string, string> = new Map([
  ['create', 'POST'],
  ['update', 'PUT'],
  ['patch', 'PATCH'],
  ['delete', 'DELETE'],
])

/** The metric series for one set of label values. */
interface Series {
  readonly count: () => void
  readonly seconds: (value: number) => void
  readonly bytes: (value: number) => void
}

/** The parts of a request that the metrics need. */
interface Measured {
  readonly request: Pick<ApiRequest, 'method' | 'query'>
  readonly info: RequestInfo
  /** Is undefined if the resource is not served. */
  readonly served: { readonly info: { readonly subresources: { has(name: string): boolean } } } | undefined
  /** The arrival time on the monotonic clock. */
  readonly arrivedMs: number
}

export class RequestMetrics {
  readonly #clock: Clock
  readonly #total: Counter
  readonly #durations: Histogram
  readonly #sizes: Histogram
  readonly #series = new Map<string, Series>()

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    this.#total = metrics.counter('apiserver_request_total', 'Number of requests, by verb, resource and HTTP response code.', [
      'code',
      ...labels,
    ])
    this.#durations = metrics.histogram('apiserver_request_duration_seconds', 'Time taken to respond to a request, in seconds.', labels)
    const sized = labels.filter((label) => label !== 'dry_run')
    this.#sizes = metrics.histogram('apiserver_response_sizes', 'Size of a response, in bytes.', sized, sizeBuckets)
  }

  /** Records a response. `bytes` is undefined for a stream. */
  record(measured: Measured, status: number, bytes?: number): void {
    const series = this.#seriesOf(status, labelsOf(measured))
    series.count()
    if (measured.info.verb !== 'watch') series.seconds((this.#clock.monotonic() - measured.arrivedMs) / 1000)
    if (bytes !== undefined) series.bytes(bytes)
  }

  #seriesOf(status: number, values: readonly string[]): Series {
    const key = status + values.join('/')
    let series = this.#series.get(key)
    if (!series) {
      series = {
        count: this.#total.of([String(status), ...values]),
        seconds: this.#durations.of(values),
        bytes: this.#sizes.of(values.filter((_, i) => labels[i] !== 'dry_run')),
      }
      this.#series.set(key, series)
    }
    return series
  }
}

/** Never uses a client-chosen string as a label value, because unauthenticated requests are counted too and series are never removed. */
function labelsOf({ request: { method, query }, info, served }: Measured): string[] {
  const verb = !methods.has(method) ? 'other' : (verbs.get(info.verb) ?? (info.isResource ? info.verb.toUpperCase() : method))
  const isServed = !info.isResource || (served && (info.subresource === '' || served.info.subresources.has(info.subresource)))
  if (!isServed) return ['apiserver', '', '', '', '', '', verb, '']
  const scope = info.name !== '' ? 'resource' : info.namespace !== '' ? 'namespace' : 'cluster'
  const dryRun = query.get('dryRun') ?? ''
  return [
    'apiserver',
    dryRun === '' || dryRun === 'All' ? dryRun : 'invalid',
    info.group,
    info.resource,
    scope,
    info.subresource,
    verb,
    info.version,
  ]
}
