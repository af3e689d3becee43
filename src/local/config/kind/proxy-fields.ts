/** Reviews the settings of a kind configuration for kube-proxy, whose configuration Quorate generates itself. */
import { changesResult, debugging, type Impact, tuning } from '../../../component-base/ignored/ignored-settings.js'
import { isRecord } from '../../../base/record.js'
import type { KindNetworking } from './config-file.js'
import { asInKind, noPrograms, onlyMetrics } from './impacts.js'
import type { PatchField } from './patches.js'
import type { Review } from './review.js'

const harmlessFields = new Map<string, Impact>([
  ['metricsBindAddress', onlyMetrics],
  ['clientConnection', tuning],
  ['configSyncPeriod', tuning],
  ['oomScoreAdj', tuning],
  ['enableProfiling', debugging],
  ['logging', debugging],
])

/** `fields` are those of the KubeProxyConfiguration patches. */
export function reviewProxyFields(fields: readonly PatchField[], { kubeProxyMode }: KindNetworking, review: Review): void {
  for (const { path, value, field } of fields) {
    if (kubeProxyMode === 'none') review.ignore(field, 'kind writes no KubeProxyConfiguration with kubeProxyMode none', asInKind)
    else if (path === 'mode') reviewProxyMode(field, value, review)
    else review.ignore(field, "Quorate does not patch kube-proxy's configuration", impactOf(path, value, review))
  }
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
  if (mode === 'ipvs') review.ignore(field, reason, review.capabilities.realPods ? changesResult : noPrograms)
  else if (mode === 'iptables' || mode === 'nftables')
    review.ignore(field, reason, { changesNoResult: 'both modes send the traffic of a Service to a random endpoint' })
  else review.reject(field, 'must be iptables, nftables or ipvs')
}
