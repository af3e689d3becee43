/** The flags of the Kubernetes components that Quorate accepts with any value, because ignoring them changes no result. */
import {
  debugging,
  type Explanation,
  noFlexVolumes,
  noHiddenMetrics,
  noModuleVerbosity,
  noProfiler,
  noRateLimit,
  noResync,
  oneStream,
  otherProxyMode,
  tuning,
  unusedInKubernetes,
} from './ignored-settings.js'

interface FlagRule extends Explanation {
  /** For a boolean flag, the value that describes what Quorate does. Any other flag needs no warning only at its default. */
  readonly honored?: boolean
}

const wholeBatches: Explanation = { reason: 'batches of audit events are not split by size', impact: tuning }
const ownSchedule: Explanation = { reason: 'the component does this work on its own schedule', impact: tuning }
const alphaController: Explanation = { reason: 'the feature gate of its controller is off', impact: unusedInKubernetes }
const ownCache: Explanation = { reason: 'the API server manages its caches itself', impact: tuning }

export const flagsWithoutEffect: Readonly<Record<string, FlagRule>> = {
  'attach-detach-reconcile-sync-period': ownSchedule,
  'audit-log-truncate-max-batch-size': wholeBatches,
  'audit-webhook-truncate-max-batch-size': wholeBatches,
  'authentication-tolerate-lookup-failure': {
    reason: 'the component keeps running if it cannot look up the client CAs',
    impact: { changesNoResult: 'it accepts no client certificate until it has the CAs' },
    honored: true,
  },
  'concurrent-eviction-request-syncs': alphaController,
  'concurrent-imperative-eviction-responder-syncs': alphaController,
  'config-sync-period': noResync,
  'contention-profiling': { ...noProfiler, honored: false },
  'controller-start-interval': ownSchedule,
  'delete-collection-workers': ownSchedule,
  'enable-endpoint-load-metrics': { reason: 'the feature gate RequestCostAggregation is off', impact: unusedInKubernetes, honored: false },
  'etcd-count-metric-poll-period': ownSchedule,
  'etcd-db-metric-poll-interval': ownSchedule,
  'flex-volume-plugin-dir': noFlexVolumes,
  'housekeeping-interval': ownSchedule,
  'ipvs-exclude-cidrs': otherProxyMode,
  'ipvs-min-sync-period': otherProxyMode,
  'ipvs-scheduler': otherProxyMode,
  'ipvs-strict-arp': { ...otherProxyMode, honored: false },
  'ipvs-sync-period': otherProxyMode,
  'ipvs-tcp-timeout': otherProxyMode,
  'ipvs-tcpfin-timeout': otherProxyMode,
  'ipvs-udp-timeout': otherProxyMode,
  'kube-api-burst': noRateLimit,
  'kube-api-qps': noRateLimit,
  'log-flush-frequency': oneStream,
  'log-json-info-buffer-size': oneStream,
  'log-json-split-stream': { ...oneStream, honored: false },
  'log-text-info-buffer-size': oneStream,
  'log-text-split-stream': { ...oneStream, honored: false },
  'max-connection-bytes-per-sec': { reason: 'the API server does not limit the rate of a connection', impact: tuning },
  'min-resync-period': ownSchedule,
  'namespace-sync-period': ownSchedule,
  profiling: { ...noProfiler, honored: false },
  'runtime-cgroups': { reason: 'the kubelet reports no usage of the container runtime itself', impact: debugging },
  'show-hidden-metrics-for-version': noHiddenMetrics,
  vmodule: noModuleVerbosity,
  'watch-cache': { ...ownCache, honored: true },
  'watch-cache-max-events': ownCache,
  'watch-cache-sizes': ownCache,
}
