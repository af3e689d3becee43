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

type ProxySettings = Pick<ClusterSettings, 'kubeProxyMetricsAddress' | 'kubeProxyMode'>

/** `fields` are those of the KubeProxyConfiguration patches. */
export function proxySettings(fields: readonly PatchField[], { kubeProxyMode }: KindNetworking, review: Review): ProxySettings {
  let settings: ProxySettings = {}
  let mode: Pick<PatchField, 'field' | 'value'> = { field: 'networking.kubeProxyMode', value: kubeProxyMode }
  for (const { path, value, field } of fields) {
    const { errors, unknown } = shaped(kubeProxyConfigShape, { [path]: value })
    if (kubeProxyMode === 'none') review.ignore(field, 'kind writes no KubeProxyConfiguration with kubeProxyMode none', asInKind)
    else if (errors[0]) review.reject(field, errors[0].detail ?? 'is not valid')
    else if (unknown.some((each) => each.path === path)) review.ignore(field, 'kube-proxy has no such field', unknownToKubeadm)
    else if (path === 'mode') mode = { field, value }
    else if (path === 'metricsBindAddress') settings = metricsSettings(value, field, review)
    else review.ignore(field, "Quorate does not patch kube-proxy's configuration", impactOf(path, value, review))
  }
  return kubeProxyMode === 'none' ? settings : { ...settings, ...modeSettings(mode, review) }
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

function modeSettings({ field, value }: Pick<PatchField, 'field' | 'value'>, review: Review): ProxySettings {
  if (!value || value === 'iptables') return {}
  if (value !== 'nftables' && value !== 'ipvs') review.reject(field, 'must be iptables, nftables or ipvs')
  else if (!review.capabilities.containers) review.ignore(field, 'this runtime has no kube-proxy', onPrograms(review))
  else if (value === 'ipvs') review.ignore(field, 'the modes of kube-proxy are iptables and nftables', onPrograms(review))
  else return { kubeProxyMode: value }
  return {}
}
