/** Finds the fields of a KubeProxyConfiguration that have no effect. */
import { ignoredConfiguredGates } from '../../component-base/features/feature-gates.js'
import {
  type FieldRule,
  type IgnoredSetting,
  ignoredFields,
  loggingRules,
  noProfiler,
  noRateLimit,
} from '../../component-base/ignored/ignored-settings.js'
import type { Document } from '../../proxy/config.js'

const otherMode = (...accepted: unknown[]): FieldRule => ({
  reason: 'kube-proxy runs in nftables mode, which reads only the nftables section',
  accepted,
})

/** kubeadm writes a zero value for every field that it leaves to kube-proxy, so zero values are accepted like the defaults. */
const rules: Readonly<Record<string, FieldRule>> = {
  ...loggingRules,
  'clientConnection.qps': { reason: noRateLimit, accepted: [0, 5] },
  'clientConnection.burst': { reason: noRateLimit, accepted: [0, 10] },
  configSyncPeriod: {
    reason: 'kube-proxy follows its watches, and does not process unchanged objects again',
    accepted: ['0s', '15m', '15m0s'],
  },
  enableProfiling: { reason: noProfiler, accepted: [false] },
  oomScoreAdj: { reason: 'kube-proxy keeps the OOM score of its container', accepted: [-999] },
  portRange: { reason: 'no proxy mode uses it' },
  showHiddenMetricsForVersion: { reason: 'Quorate has no hidden metrics' },
  windowsRunAsService: { reason: 'kube-proxy runs only on Linux', accepted: [false] },
  'iptables.localhostNodePorts': otherMode(false),
  'iptables.masqueradeAll': otherMode(false),
  'iptables.masqueradeBit': otherMode(14),
  'iptables.minSyncPeriod': otherMode('0s', '1s'),
  'iptables.syncPeriod': otherMode('0s', '30s'),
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

export function ignoredProxyFields(document: Document): IgnoredSetting[] {
  return [...ignoredFields(document, rules), ...ignoredConfiguredGates(document.featureGates, { component: 'kube-proxy' })]
}
