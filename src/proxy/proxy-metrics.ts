/** kube-proxy's metrics, with upstream's names. */
import type { IpFamily } from '../api/ip.js'
import type { Metrics } from '../base/metrics.js'

const exponential = Array.from({ length: 15 }, (_, at) => 0.001 * 2 ** at)
const linear = (start: number, width: number, count: number) => Array.from({ length: count }, (_, at) => start + width * at)
/** The buckets of the network programming latency, in seconds. */
const programming = [0, ...linear(0.25, 0.25, 2), ...linear(1, 1, 59), ...linear(60, 5, 12), ...linear(120, 30, 7)]

export type ProxyMetrics = ReturnType<typeof proxyMetrics>

export function proxyMetrics(metrics: Metrics, families: readonly IpFamily[]) {
  const family = ['ip_family']
  const sync = 'kubeproxy_sync_proxy_rules'
  const all = {
    syncs: metrics.histogram(`${sync}_duration_seconds`, 'Duration of rule syncs, in seconds.', family, exponential),
    fullSyncs: metrics.histogram(
      'kubeproxy_sync_full_proxy_rules_duration_seconds',
      'Duration of full rule syncs, in seconds.',
      family,
      exponential,
    ),
    partialSyncs: metrics.histogram(
      'kubeproxy_sync_partial_proxy_rules_duration_seconds',
      'Duration of partial rule syncs, in seconds.',
      family,
      exponential,
    ),
    lastSync: metrics.gauge(`${sync}_last_timestamp_seconds`, 'Time of the last successful sync, in seconds since the Unix epoch.', family),
    lastQueued: metrics.gauge(
      `${sync}_last_queued_timestamp_seconds`,
      'Time when a sync was last requested, in seconds since the Unix epoch.',
      family,
    ),
    programming: metrics.histogram(
      'kubeproxy_network_programming_duration_seconds',
      'Seconds from an endpoint change until the rules were updated.',
      family,
      programming,
    ),
    endpointsPending: metrics.gauge(`${sync}_endpoint_changes_pending`, 'EndpointSlice changes that have not been synced yet.'),
    endpointsTotal: metrics.counter(`${sync}_endpoint_changes_total`, 'EndpointSlice changes received.'),
    servicesPending: metrics.gauge(`${sync}_service_changes_pending`, 'Service changes that have not been synced yet.'),
    servicesTotal: metrics.counter(`${sync}_service_changes_total`, 'Service changes received.'),
    syncFailures: metrics.counter(`${sync}_nftables_sync_failures_total`, 'Failed nftables syncs.', family),
    cleanupFailures: metrics.counter(`${sync}_nftables_cleanup_failures_total`, 'Failed nftables cleanups.', family),
    noLocalEndpoints: metrics.gauge(
      `${sync}_no_local_endpoints_total`,
      'Services with a Local traffic policy and no endpoint on this node.',
      [...family, 'traffic_policy'],
    ),
    conntrackSyncs: metrics.histogram(
      'kubeproxy_conntrack_reconciler_sync_duration_seconds',
      'Duration of checks for stale conntrack entries, in seconds.',
      family,
      exponential,
    ),
    conntrackDeleted: metrics.counter('kubeproxy_conntrack_reconciler_deleted_entries_total', 'Stale conntrack entries deleted.', family),
    localhostListeners: metrics.gauge('kubeproxy_nftables_localhost_nodeport_listeners', 'NodePorts that are served on localhost.', family),
    localhostFailures: metrics.counter(
      'kubeproxy_nftables_localhost_nodeport_listener_creation_failures_total',
      'Failed attempts to listen on a NodePort on localhost.',
      family,
    ),
    healthz: metrics.counter('kubeproxy_proxy_healthz_total', 'Responses from /healthz, by status code.', ['code']),
    livez: metrics.counter('kubeproxy_proxy_livez_total', 'Responses from /livez, by status code.', ['code']),
  }
  for (const counter of [all.endpointsPending, all.endpointsTotal, all.servicesPending, all.servicesTotal]) counter.inc([], 0)
  for (const each of families) {
    for (const counter of [all.syncFailures, all.cleanupFailures, all.conntrackDeleted]) counter.inc([each], 0)
    for (const policy of ['internal', 'external']) all.noLocalEndpoints.set([each, policy], 0)
  }
  return all
}
