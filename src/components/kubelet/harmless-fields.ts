/** Explains the fields of a KubeletConfiguration that the kubelet does not implement, and whose absence changes no result. */
import {
  type Explanation,
  noFlexVolumes,
  noHiddenMetrics,
  noProfiler,
  noRateLimit,
  tuning,
  unusedInKubernetes,
} from '../../component-base/ignored/ignored-settings.js'

const ownSchedule: Explanation = { reason: 'the kubelet does this work on its own schedule', impact: tuning }
const obsolete: Explanation = { reason: 'Kubernetes does not use this field either', impact: unusedInKubernetes }
const ownCgroup: Explanation = {
  reason: 'the kubelet moves no process of the host to another cgroup',
  impact: { changesNoResult: 'the kubelet sets limits on that cgroup only with enforceNodeAllocatable' },
}

function onlyWith(other: string): Explanation {
  return { reason: `it applies only together with ${other}`, impact: unusedInKubernetes }
}

export const harmlessFields: Readonly<Record<string, Explanation>> = {
  configMapAndSecretChangeDetectionStrategy: { reason: 'the kubelet always watches ConfigMaps and Secrets', impact: tuning },
  containerLogMaxWorkers: ownSchedule,
  containerLogMonitorInterval: ownSchedule,
  cpuManagerReconcilePeriod: onlyWith('cpuManagerPolicy'),
  enableContentionProfiling: noProfiler,
  eventBurst: noRateLimit,
  eventRecordQPS: noRateLimit,
  hairpinMode: obsolete,
  httpCheckFrequency: onlyWith('staticPodURL'),
  iptablesDropBit: obsolete,
  iptablesMasqueradeBit: obsolete,
  kernelMemcgNotification: { reason: 'the kubelet polls for memory pressure', impact: tuning },
  kubeAPIBurst: noRateLimit,
  kubeAPIQPS: noRateLimit,
  kubeletCgroups: ownCgroup,
  kubeReservedCgroup: onlyWith('kube-reserved in enforceNodeAllocatable'),
  maxOpenFiles: { reason: 'the kubelet can open as many files as its hard limit allows', impact: tuning },
  podCIDR: onlyWith('standalone mode'),
  qosReserved: onlyWith('the feature gate QOSReserved'),
  registryBurst: { reason: 'the kubelet does not limit the rate of image pulls', impact: tuning },
  reservedMemory: onlyWith('memoryManagerPolicy'),
  showHiddenMetricsForVersion: noHiddenMetrics,
  staticPodURLHeader: onlyWith('staticPodURL'),
  streamingConnectionIdleTimeout: obsolete,
  syncFrequency: ownSchedule,
  systemCgroups: ownCgroup,
  systemReservedCgroup: onlyWith('system-reserved in enforceNodeAllocatable'),
  topologyManagerPolicyOptions: onlyWith('topologyManagerPolicy'),
  topologyManagerScope: onlyWith('topologyManagerPolicy'),
  volumePluginDir: noFlexVolumes,
  volumeStatsAggPeriod: ownSchedule,
}
