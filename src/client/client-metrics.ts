/** Metrics of API requests and work queues, under client-go's names. */
import type { Clock } from '../base/clock.js'
import type { Counter, Histogram, Metrics } from '../base/metrics.js'
import type { Transport, TransportRequest } from './client.js'
import type { QueueObserver } from './work-queue/work-queue.js'

/** client-go's buckets for request latency, in seconds. */
const requestBuckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60]

/** Returns a function that adds metrics to a transport. Call this once for each component. */
export function requestMetrics(metrics: Metrics, clock: Clock): (transport: Transport, host: string) => Transport {
  const total = metrics.counter('rest_client_requests_total', 'Number of requests to the API server, by status code, host and method.', [
    'code',
    'host',
    'method',
  ])
  const duration = metrics.histogram(
    'rest_client_request_duration_seconds',
    'Latency of requests to the API server, in seconds.',
    ['host', 'verb'],
    requestBuckets,
  )
  return (transport, host) => {
    const observed = async <R extends { readonly status: number }>(request: TransportRequest, answer: Promise<R>): Promise<R> => {
      const from = clock.monotonic()
      try {
        const result = await answer
        total.inc([String(result.status), host, request.method])
        return result
      } catch (error) {
        // client-go uses this code when no response arrives.
        total.inc(['<error>', host, request.method])
        throw error
      } finally {
        duration.observe([host, request.method], (clock.monotonic() - from) / 1000)
      }
    }
    return {
      request: (request) => observed(request, transport.request(request)),
      stream: (request) => observed(request, transport.stream(request)),
      close: () => transport.close(),
    }
  }
}

/** client-go's buckets: powers of ten from 10 ns to 1000 s. */
const queueBuckets = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 1e-2, 0.1, 1, 10, 100, 1000]

interface QueueFamilies {
  readonly depth: Counter
  readonly adds: Counter
  readonly retries: Counter
  readonly waited: Histogram
  readonly worked: Histogram
}

/** Returns a function that creates the metrics observer for a named work queue. */
export function queueMetrics(metrics: Metrics, clock: Clock) {
  const labels = ['name']
  const queues = new Map<string, { working(): Iterable<number> }>()
  const families: QueueFamilies = {
    depth: metrics.gauge('workqueue_depth', 'Number of keys waiting in the queue.', labels),
    adds: metrics.counter('workqueue_adds_total', 'Number of keys added to the queue.', labels),
    retries: metrics.counter('workqueue_retries_total', 'Number of keys requeued after a failure.', labels),
    waited: metrics.histogram('workqueue_queue_duration_seconds', 'Time that keys waited in the queue, in seconds.', labels, queueBuckets),
    worked: metrics.histogram('workqueue_work_duration_seconds', 'Time spent processing each key, in seconds.', labels, queueBuckets),
  }
  const overQueues = (measure: (seconds: readonly number[]) => number) => () => {
    const nowMs = clock.monotonic()
    return [...queues].map(([name, queue]) => {
      const seconds = [...queue.working()].map((sinceMs) => (nowMs - sinceMs) / 1000)
      return [[name], measure(seconds)] as const
    })
  }
  metrics.gaugeOf(
    'workqueue_unfinished_work_seconds',
    'Total time spent so far on the keys being processed, in seconds.',
    labels,
    overQueues((seconds) => seconds.reduce((sum, each) => sum + each, 0)),
  )
  metrics.gaugeOf(
    'workqueue_longest_running_processor_seconds',
    'Time spent so far on the longest-running key, in seconds.',
    labels,
    overQueues((seconds) => seconds.reduce((most, each) => Math.max(most, each), 0)),
  )
  return (name: string, queue: { working(): Iterable<number> }): QueueObserver => {
    queues.set(name, queue)
    return observerOf(families, [name])
  }
}

function observerOf({ depth, adds, retries, waited, worked }: QueueFamilies, name: readonly string[]): QueueObserver {
  depth.set(name, 0)
  adds.inc(name, 0)
  return {
    added(size) {
      adds.inc(name)
      depth.set(name, size)
    },
    taken(waitedMs, size) {
      waited.observe(name, waitedMs / 1000)
      depth.set(name, size)
    },
    done: (workedMs) => worked.observe(name, workedMs / 1000),
    retried: () => retries.inc(name),
  }
}
