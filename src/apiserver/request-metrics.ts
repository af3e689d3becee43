/** Records request metrics with upstream's names and labels. */
import type { GroupVersionResource } from '../api/object.js'
import type { Clock } from '../base/clock.js'
import { type Counter, type Histogram, type LabelValues, latencyBuckets, type Metrics } from '../base/metrics.js'
import type { ApiRequest } from './handler.js'
import type { RequestInfo } from './request-info.js'

const labels = ['component', 'dry_run', 'group', 'resource', 'scope', 'subresource', 'verb', 'version']
const resourceIndex = labels.indexOf('resource')
const withoutDryRun = (values: LabelValues): string[] => values.filter((_, i) => labels[i] !== 'dry_run')
const sliBuckets = latencyBuckets.filter((seconds) => seconds >= 0.05)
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
  readonly status: number
  readonly values: LabelValues
  readonly count: () => void
  readonly seconds: (value: number) => void
  /** Is undefined for dry runs, which the SLI leaves out. */
  readonly sliSeconds: ((value: number) => void) | undefined
  readonly bytes: (value: number) => void
}

/** The time that a request has waited in flow control queues and for admission webhooks. The latency SLI does not count it. */
export interface Waits {
  totalMs: number
  /** The number of waits that have not ended. */
  pending?: number
}

/** Settles like `work`, and adds the time until then to `waits`. */
export function countWait<T>(waits: Waits | undefined, clock: Clock, work: Promise<T>): Promise<T> {
  if (!waits) return work
  const startMs = clock.monotonic()
  waits.pending = (waits.pending ?? 0) + 1
  return work.finally(() => {
    waits.totalMs += clock.monotonic() - startMs
    waits.pending = (waits.pending ?? 1) - 1
  })
}

/** The parts of a request that the metrics need. */
interface Measured {
  readonly request: Pick<ApiRequest, 'method' | 'query'>
  readonly info: RequestInfo
  /** Is undefined if the resource is not served. */
  readonly served: { readonly info: { readonly subresources: { has(name: string): boolean } } } | undefined
  /** The arrival time on the monotonic clock. */
  readonly arrivedMs: number
  readonly waits: Waits
}

export class RequestMetrics {
  readonly #clock: Clock
  readonly #total: Counter
  readonly #durations: Histogram
  readonly #sliDurations: Histogram
  readonly #terminations: Counter
  readonly #sizes: Histogram
  /** A resource has few series. Searching them costs less than building and hashing a key from all labels. */
  readonly #seriesByResource = new Map<string, Series[]>()

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    this.#total = metrics.counter('apiserver_request_total', 'Number of requests, by verb, resource and HTTP response code.', [
      'code',
      ...labels,
    ])
    this.#durations = metrics.histogram('apiserver_request_duration_seconds', 'Time taken to respond to a request, in seconds.', labels)
    this.#sliDurations = metrics.histogram(
      'apiserver_request_sli_duration_seconds',
      'Time taken to respond to a request, without its waits in flow control queues and for admission webhooks, in seconds.',
      withoutDryRun(labels),
      sliBuckets,
    )
    this.#terminations = metrics.counter(
      'apiserver_request_terminations_total',
      'Number of requests that timed out or that flow control rejected.',
      ['code', ...withoutDryRun(labels)],
    )
    this.#sizes = metrics.histogram('apiserver_response_sizes', 'Size of a response, in bytes.', withoutDryRun(labels), sizeBuckets)
  }

  /** Records a response. `bytes` is undefined for a stream. */
  record(measured: Measured, status: number, bytes?: number): void {
    const series = this.#seriesOf(status, labelsOf(measured))
    series.count()
    if (bytes !== undefined) series.bytes(bytes)
    if (measured.info.verb === 'watch') return
    const elapsedMs = this.#clock.monotonic() - measured.arrivedMs
    series.seconds(elapsedMs / 1000)
    // The webhook calls for the items of a collection overlap, so their sum can exceed the elapsed time.
    series.sliSeconds?.(Math.max(0, elapsedMs - measured.waits.totalMs) / 1000)
  }

  /** Records that the server ended a request to protect itself. */
  recordTermination(measured: Measured, status: number): void {
    this.#terminations.inc([String(status), ...withoutDryRun(labelsOf(measured))])
  }

  /** Deletes the series of the resources that are no longer served. */
  retain(isServed: (resource: GroupVersionResource) => boolean): void {
    this.#seriesByResource.clear()
    for (const family of [this.#total, this.#durations, this.#sliDurations, this.#terminations, this.#sizes])
      family.forget((values) => {
        const label = (name: string): string => values[family.labels.indexOf(name)] ?? ''
        return label('resource') !== '' && !isServed({ group: label('group'), version: label('version'), resource: label('resource') })
      })
  }

  #seriesOf(status: number, values: LabelValues): Series {
    const resource = values[resourceIndex] ?? ''
    const known = this.#seriesByResource.get(resource) ?? []
    for (const series of known) if (series.status === status && sameValues(series.values, values)) return series
    const series: Series = {
      status,
      values,
      count: this.#total.of([String(status), ...values]),
      seconds: this.#durations.of(values),
      sliSeconds: values[labels.indexOf('dry_run')] ? undefined : this.#sliDurations.of(withoutDryRun(values)),
      bytes: this.#sizes.of(withoutDryRun(values)),
    }
    this.#seriesByResource.set(resource, [...known, series])
    return series
  }
}

function sameValues(a: LabelValues, b: LabelValues): boolean {
  return a.every((value, i) => value === b[i])
}

/** Never uses a client-chosen string as a label value, because unauthenticated requests are counted too. */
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
