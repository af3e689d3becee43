/** Finds the fields of a KubeProxyConfiguration that have no effect. */
import { ignoredConfiguredGates } from '../../component-base/features/feature-gates.js'
import {
  type FieldRule,
  type IgnoredSetting,
  ignoredFields,
  loggingRules,
  noHiddenMetrics,
  noProfiler,
  noRateLimit,
  noResync,
  otherProxyMode,
  tuning,
  unusedInKubernetes,
} from '../../component-base/ignored/ignored-settings.js'
import { type Document, proxyModeOf } from '../../proxy/config.js'

const otherMode = (...accepted: unknown[]): FieldRule => ({ ...otherProxyMode, accepted })

/** kubeadm writes a zero value for every field that it leaves to kube-proxy, so zero values are accepted like the defaults. */
const rules: Readonly<Record<string, FieldRule>> = {
  ...loggingRules,
  'clientConnection.qps': { ...noRateLimit, accepted: [0, 5] },
  'clientConnection.burst': { ...noRateLimit, accepted: [0, 10] },
  configSyncPeriod: { ...noResync, accepted: ['0s', '15m', '15m0s'] },
  enableProfiling: { ...noProfiler, accepted: [false] },
  oomScoreAdj: { reason: 'kube-proxy keeps the OOM score of its container', impact: tuning, accepted: [-999] },
  portRange: { reason: 'no proxy mode uses it', impact: unusedInKubernetes },
  showHiddenMetricsForVersion: noHiddenMetrics,
  windowsRunAsService: { reason: 'kube-proxy runs only on Linux', impact: unusedInKubernetes, accepted: [false] },
  'ipvs.excludeCIDRs': otherMode(),
  'ipvs.minSyncPeriod': otherMode('0s'),
  'ipvs.scheduler': otherMode(),
  'ipvs.strictARP': otherMode(false),
  'ipvs.syncPeriod': otherMode('0s', '30s'),
  'ipvs.tcpFinTimeout': otherMode('0s'),
  'ipvs.tcpTimeout': otherMode('0s'),
  'ipvs.udpTimeout': otherMode('0s'),
  'winkernel.enableDSR': otherMode(false),
  'winkernel.forwardHealthCheckVip': otherMode(false),
  'winkernel.networkName': otherMode(),
  'winkernel.rootHnsEndpointName': otherMode(),
  'winkernel.sourceVip': otherMode(),
}

/** Returns the rules for the section that the mode does not select. */
function unusedSection(name: 'iptables' | 'nftables'): Record<string, FieldRule> {
  return {
    [`${name}.masqueradeAll`]: otherMode(false),
    [`${name}.masqueradeBit`]: otherMode(14),
    [`${name}.minSyncPeriod`]: otherMode('0s', '1s'),
    [`${name}.syncPeriod`]: otherMode('0s', '30s'),
  }
}

export function ignoredProxyFields(document: Document): IgnoredSetting[] {
  const modeRules =
    proxyModeOf(document) === 'iptables'
      ? unusedSection('nftables')
      : { ...unusedSection('iptables'), 'iptables.localhostNodePorts': otherMode(false) }
  return [
    ...ignoredFields(document, { ...modeRules, ...rules }),
    ...ignoredConfiguredGates(document.featureGates, { component: 'kube-proxy' }),
  ]
}
