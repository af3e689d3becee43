/** Converts the settings of a kind configuration for kube-proxy, whose configuration Quorate generates itself. */
import { shaped } from '../../../api/codec/config-shape.js'
import { changesResult, debugging, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { isRecord } from '../../../base/record.js'
import { kubeProxyConfigShape } from '../../../proxy/config-shape.js'
import type { ClusterSettings } from '../layout/settings.js'
import type { KindNetworking } from './config-file.js'
import { asInKind, noPrograms, onPrograms, unknownToKubeadm } from './impacts.js'
import { kubeProxyMetricsAddress } from './metrics-addresses.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'

const harmlessFields = new Map<string, Impact>([
  ['clientConnection', tuning],
  ['configSyncPeriod', tuning],
  ['oomScoreAdj', tuning],
  ['enableProfiling', debugging],
  ['logging', debugging],
])

type ProxySettings = Pick<ClusterSettings, 'kubeProxyMetricsAddress'>

/** `fields` are those of the KubeProxyConfiguration patches. */
export function proxySettings(fields: readonly PatchField[], { kubeProxyMode }: KindNetworking, review: Review): ProxySettings {
  let settings: ProxySettings = {}
  for (const { path, value, field } of fields) {
    const { errors, unknown } = shaped(kubeProxyConfigShape, { [path]: value })
    if (kubeProxyMode === 'none') review.ignore(field, 'kind writes no KubeProxyConfiguration with kubeProxyMode none', asInKind)
    else if (errors[0]) review.reject(field, errors[0].detail ?? 'is not valid')
    else if (unknown.some((each) => each.path === path)) review.ignore(field, 'kube-proxy has no such field', unknownToKubeadm)
    else if (path === 'mode') reviewProxyMode(field, value, review)
    else if (path === 'metricsBindAddress') settings = metricsSettings(value, field, review)
    else review.ignore(field, "Quorate does not patch kube-proxy's configuration", impactOf(path, value, review))
  }
  return settings
}

function metricsSettings(value: unknown, field: string, review: Review): ProxySettings {
  if (value === '') return {}
  const address = kubeProxyMetricsAddress(value)
  if (address && review.capabilities.kubeadm) return { kubeProxyMetricsAddress: address }
  if (address) review.ignore(field, "only a lab (--driver docker) serves kube-proxy's metrics to pods", onPrograms(review))
  else review.reject(field, 'must be an IP address, with or without a port')
  return {}
}

function impactOf(path: string, value: unknown, { capabilities }: Review): Impact {
  if (!capabilities.realPods) return noPrograms
  if (path === 'conntrack') return isRecord(value) && Object.entries(value).every(keepsConnections) ? tuning : changesResult
  const hasOnlyPeriods = isRecord(value) && Object.keys(value).every((key) => key === 'syncPeriod' || key === 'minSyncPeriod')
  return harmlessFields.get(path) ?? (hasOnlyPeriods ? tuning : changesResult)
}

/** The size of the table changes no connection, but a timeout does. A zero value leaves the kernel's setting alone. */
function keepsConnections([key, value]: [string, unknown]): boolean {
  return key === 'maxPerCore' || key === 'min' || !value || value === '0s'
}

/** Reports a mode of kube-proxy that the cluster does not use. */
export function reviewProxyMode(field: string, mode: unknown, review: Review): void {
  const actual = review.capabilities.kubeadm && review.isUpstream('kube-proxy') ? 'iptables' : 'nftables'
  if (!mode || mode === actual) return
  const reason = `kube-proxy always uses ${actual}`
  // The iptables mode serves NodePorts on addresses where the nftables mode rejects the connection.
  if (mode === 'ipvs' || mode === 'nftables') review.ignore(field, reason, onPrograms(review))
  else if (mode === 'iptables')
    review.ignore(field, `${reason}, and serves no NodePorts on localhost`, {
      changesNoResult: "it names kind's default, so the cluster is the same as that of a file without it",
    })
  else review.reject(field, 'must be iptables, nftables or ipvs')
}
