/** Migrates the settings that earlier releases have stored in cluster.json and in the manifest of a saved cluster. */
import { isRecord } from '../../../base/record.js'

/** Returns the parsed JSON of a cluster with today's settings. It validates nothing, so anything else stays as it is. */
export function withCurrentSettings(cluster: unknown): unknown {
  if (!isRecord(cluster) || !isRecord(cluster.settings)) return cluster
  const { kubeProxyMode: mode, kubeProxyMetricsAddress: metricsBindAddress, etcdMetricsUrls: value, ...settings } = cluster.settings
  const kubeProxy = { ...(mode ? { mode } : {}), ...(metricsBindAddress ? { metricsBindAddress } : {}) }
  if (Object.keys(kubeProxy).length > 0) settings.kubeProxy = kubeProxy
  if (value) settings.etcdArgs = [{ name: 'listen-metrics-urls', value }]
  return { ...cluster, settings }
}
