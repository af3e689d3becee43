import type { Clock } from '../../base/clock.js'
import { defaultBuckets, type Metrics } from '../../base/metrics.js'

/** Counts kubelet server requests by method and first path segment, as upstream does. Each request gets a function to call when it ends. */
const methods = new Set(['OPTIONS', 'GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'TRACE', 'CONNECT'])
const paths = new Set([
  'healthz',
  'pods',
  'stats',
  'metrics',
  'metrics/cadvisor',
  'metrics/probes',
  'metrics/resource',
  'exec',
  'attach',
  'portForward',
  'containerLogs',
  'configz',
  'runningpods',
  'logs',
])
const longRunning = new Set(['exec', 'attach', 'portForward'])

export function servedRequests(
  metrics: Metrics,
  clock: Clock,
): (request: { readonly method: string; readonly path: string }) => () => void {
  const labels = ['method', 'path', 'server_type', 'long_running']
  const total = metrics.counter('kubelet_http_requests_total', 'Requests to the kubelet.', labels)
  const seconds = metrics.histogram(
    'kubelet_http_requests_duration_seconds',
    'Duration of requests to the kubelet, in seconds.',
    labels,
    defaultBuckets,
  )
  const inFlight = metrics.gauge('kubelet_http_inflight_requests', 'Requests that are being served.', labels)
  return ({ method, path }) => {
    const [, first = '', second] = path.split('/')
    const place = first === 'metrics' && second ? `${first}/${second}` : first
    const values = [methods.has(method) ? method : 'other', paths.has(place) ? place : 'other', 'readwrite', String(longRunning.has(place))]
    const fromMs = clock.monotonic()
    total.inc(values)
    inFlight.inc(values)
    return () => {
      inFlight.inc(values, -1)
      seconds.observe(values, (clock.monotonic() - fromMs) / 1000)
    }
  }
}
