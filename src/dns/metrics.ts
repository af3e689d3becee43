/** The server's metrics, with CoreDNS's names. They belong to the process, so a reload does not reset them. */
import type { Counter, Histogram, Metrics } from '../base/metrics.js'

/** The buckets start at 0.25 ms and double. */
const durationBuckets = Array.from({ length: 16 }, (_, at) => 0.00025 * 2 ** at)
const sizeBuckets = [0, 100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16e3, 32e3, 48e3, 64e3]

export interface DnsMetrics {
  readonly requests: Counter
  readonly requestDuration: Histogram
  readonly requestSize: Histogram
  readonly doRequests: Counter
  readonly responseSize: Histogram
  readonly responses: Counter
  readonly panics: Counter
  readonly pluginEnabled: Counter
  readonly cacheEntries: Counter
  readonly cacheHits: Counter
  readonly cacheMisses: Counter
  readonly cacheRequests: Counter
  readonly cachePrefetch: Counter
  readonly cacheDrops: Counter
  readonly cacheServedStale: Counter
  readonly cacheEvictions: Counter
  readonly forwardRejects: Counter
  readonly forwardHealthcheckBroken: Counter
  readonly proxyDuration: Histogram
  readonly proxyHealthcheckFailures: Counter
  readonly hostsEntries: Counter
  readonly hostsReload: Counter
  readonly reloadFailed: Counter
  readonly reloadVersion: Counter
  readonly templateMatches: Counter
  readonly programmingDuration: Histogram
  readonly healthDuration: Histogram
  readonly healthFailures: Counter
}

export function dnsMetrics(registry: Metrics, version: string): DnsMetrics {
  const server = ['server', 'zone', 'view']
  const cached = ['server', 'zones', 'view']
  const counter = (name: string, help: string, labels: readonly string[] = []) => {
    const made = registry.counter(`coredns_${name}`, help, labels)
    // A counter without labels is exported from the start.
    if (labels.length === 0) made.inc([], 0)
    return made
  }
  const gauge = (name: string, help: string, labels: readonly string[] = []) => registry.gauge(`coredns_${name}`, help, labels)
  const histogram = (name: string, help: string, labels: readonly string[], buckets: readonly number[]) =>
    registry.histogram(`coredns_${name}`, help, labels, buckets)
  gauge('build_info', 'Build information, in the labels. The value is always 1.', ['version', 'revision', 'goversion']).set(
    [version, '', ''],
    1,
  )
  return {
    requests: counter('dns_requests_total', 'DNS requests by zone, protocol, family and type.', [...server, 'proto', 'family', 'type']),
    requestDuration: histogram('dns_request_duration_seconds', 'Duration of DNS requests, in seconds.', server, durationBuckets),
    requestSize: histogram('dns_request_size_bytes', 'Size of DNS requests in bytes, by protocol.', [...server, 'proto'], sizeBuckets),
    doRequests: counter('dns_do_requests_total', 'Requests with the DO bit set.', server),
    responseSize: histogram('dns_response_size_bytes', 'Size of DNS responses in bytes, by protocol.', [...server, 'proto'], sizeBuckets),
    responses: counter('dns_responses_total', 'Responses by zone, code and the plugin that answered.', [...server, 'rcode', 'plugin']),
    panics: counter('panics_total', 'Internal errors that occurred while handling a request.'),
    pluginEnabled: gauge('plugin_enabled', 'Whether a plugin is enabled, by server and zone.', [...server, 'name']),
    cacheEntries: gauge('cache_entries', 'Entries in the cache.', ['server', 'type', 'zones', 'view']),
    cacheHits: counter('cache_hits_total', 'Cache hits.', ['server', 'type', 'zones', 'view']),
    cacheMisses: counter('cache_misses_total', 'Cache misses.', cached),
    cacheRequests: counter('cache_requests_total', 'Requests that reached the cache.', cached),
    cachePrefetch: counter('cache_prefetch_total', 'Popular cache entries that were refreshed before they expired.', cached),
    cacheDrops: counter('cache_drops_total', 'Responses that were not cached because they did not match the question.', cached),
    cacheServedStale: counter('cache_served_stale_total', 'Requests answered from expired cache entries.', cached),
    cacheEvictions: counter('cache_evictions_total', 'Entries evicted from the cache to make room for new ones.', [
      'server',
      'type',
      'zones',
      'view',
    ]),
    forwardRejects: counter('forward_max_concurrent_rejects_total', 'Queries rejected because the max_concurrent limit was reached.'),
    forwardHealthcheckBroken: counter('forward_healthcheck_broken_total', 'Number of times that all upstream servers were unhealthy.'),
    proxyDuration: histogram(
      'proxy_request_duration_seconds',
      'Duration of requests to upstream servers, in seconds.',
      ['proxy_name', 'to', 'rcode'],
      durationBuckets,
    ),
    proxyHealthcheckFailures: counter('proxy_healthcheck_failures_total', 'Failed health checks of upstream servers.', [
      'proxy_name',
      'to',
    ]),
    hostsEntries: gauge('hosts_entries', 'Host entries from hosts files and the Corefile.'),
    hostsReload: gauge('hosts_reload_timestamp_seconds', 'Time when the hosts file was last read, in seconds since the Unix epoch.'),
    reloadFailed: counter('reload_failed_total', 'Reloads that failed.'),
    reloadVersion: gauge('reload_version_info', 'The hash of the running configuration.', ['hash', 'value']),
    templateMatches: counter('template_matches_total', 'Queries that matched a template.', [...server, 'class', 'type']),
    programmingDuration: histogram(
      'kubernetes_dns_programming_duration_seconds',
      'Seconds from a change to a pod or Service until its DNS records were updated.',
      ['service_kind'],
      Array.from({ length: 20 }, (_, at) => 0.001 * 2 ** at),
    ),
    healthDuration: histogram(
      'health_request_duration_seconds',
      "Duration of the server's checks of its own health endpoint, in seconds.",
      [],
      durationBuckets,
    ),
    healthFailures: counter('health_request_failures_total', "Failed checks of the server's own health endpoint."),
  }
}
