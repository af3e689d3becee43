/** Converts the patches with which a kind configuration opens the metrics of etcd and kube-proxy to a scraper. Only a lab has them. */
import { isIP } from 'node:net'
import { joinHostPort, splitHostPort } from '../../../base/host-port.js'
import { valuesIn } from './kubeadm-fields.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'

export const etcdMetricsPath = 'etcd.local.extraArgs.listen-metrics-urls'

const kubeProxyPort = 10_249
/** The probes of etcd's static pod call this port of the loopback address. */
const etcdProbePort = '2381'

/** Returns the value of etcd's --listen-metrics-urls, if the ClusterConfiguration sets it and the cluster can honor it. */
export function etcdMetricsUrls(fields: readonly PatchField[], review: Review): string | undefined {
  const patch = fields.find(({ path }) => path === 'etcd')
  const value = patch && new Map(valuesIn(patch.path, patch.value)).get(etcdMetricsPath)
  if (!patch || value === undefined || !review.capabilities.hosts || review.hasExternalEtcd) return undefined
  const texts = String(value).split(',')
  const urls = texts.flatMap((text) => (/^http:\/\/[^/]+:\d+$/.test(text) && URL.canParse(text) ? new URL(text) : []))
  if (urls.length < texts.length || urls.some(({ hostname }) => !['0.0.0.0', '[::]', '127.0.0.1'].includes(hostname))) return undefined
  return (urls.some(({ port }) => port === etcdProbePort) ? texts : [...texts, `http://127.0.0.1:${etcdProbePort}`]).join(',')
}

/** Returns kube-proxy's metricsBindAddress with its port, or undefined if the value is not an address. */
export function kubeProxyMetricsAddress(value: unknown): string | undefined {
  const text = String(value)
  if (isIP(text)) return joinHostPort(text, kubeProxyPort)
  return isIP(splitHostPort(text)?.host ?? '') ? text : undefined
}
