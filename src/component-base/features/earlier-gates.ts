/** Lists the gate settings that Quorate accepted while it served Kubernetes v1.37. A cluster that was created with one must still start. */
const earlierSettings: ReadonlySet<string> = new Set([
  // Kubernetes has removed these gates.
  'AggregatedDiscoveryRemoveBetaType=true',
  'AllowOverwriteTerminationGracePeriodSeconds=false',
  'CRDValidationRatcheting=true',
  'CustomResourceFieldSelectors=true',
  'DisableAllocatorDualWrite=true',
  'DynamicResourceAllocation=true',
  'ExecProbeTimeout=true',
  'InPlacePodVerticalScaling=true',
  'JobManagedBy=true',
  'KubeletTracing=true',
  'MatchLabelKeysInPodAffinity=true',
  'MultiCIDRServiceAllocator=true',
  'NFTablesProxyMode=true',
  'NodeSwap=true',
  'PodGroupPreemptionPolicy=false',
  'PodSchedulingReadiness=true',
  'PreferSameTrafficDistribution=true',
  'RecoverVolumeExpansionFailure=true',
  'RecursiveReadOnlyMounts=true',
  'RelaxedEnvironmentVariableValidation=true',
  'SeparateTaintEvictionController=true',
  'ServiceAccountTokenJTI=true',
  'ServiceAccountTokenNodeBinding=true',
  'ServiceAccountTokenNodeBindingValidation=true',
  'ServiceAccountTokenPodNodeInfo=true',
  'SupplementalGroupsPolicy=true',
  'SystemdWatchdog=true',
  'WindowsHostNetwork=false',
  'WindowsHostNetwork=true',
  'WinDSR=true',
  'WinOverlay=true',
  // Kubernetes has locked these gates to the other value.
  'AuthorizePodWebsocketUpgradeCreatePermission=false',
  'WatchList=false',
  'WatchListClient=false',
  // These were the defaults, and Quorate implements only the new ones.
  'AtomicWriteVolumeUserFields=false',
  'ContainerStopSignals=false',
  'DefaultPodSysctls=false',
  'DRAFractionalCapacityRange=false',
  'DRAListTypeAttributes=false',
  'DRAOptionalNodeOperations=false',
  'EmptyDirVolumeMode=false',
  'GRPCContainerProbeTLS=false',
  'H2CContainerProbe=false',
  'InPlacePodVerticalScalingMemoryBackedVolumes=false',
  'InPlacePodVerticalScalingSchedulerPreemption=false',
  'KubeProxyNFTablesLocalhostNodePorts=false',
  'ShardedListAndWatch=false',
  'StatefulSetRecreateStrategy=false',
])

/** Returns true for a setting that was valid with Kubernetes v1.37, and that the components now reject. */
export function isEarlierGate(name: string, value: unknown): boolean {
  return typeof value === 'boolean' && earlierSettings.has(`${name}=${value}`)
}
