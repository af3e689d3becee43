import type { Cidr } from '../api/ip.js'
import type { VolumeMetrics } from './volume-metrics/volume-metrics.js'

/**
 * The kube-controller-manager flags that configure controllers. Files are passed as their PEM content. The runner handles
 * --concurrent-*-syncs.
 */
export interface ControllerOptions {
  /** --allocate-node-cidrs, --cluster-cidr (IPv4, IPv6 or one of each), --node-cidr-mask-size*, --service-cluster-ip-range. */
  readonly allocateNodeCidrs: boolean
  readonly clusterCidrs: readonly string[]
  readonly nodeCidrMaskSizeIpv4: number
  readonly nodeCidrMaskSizeIpv6: number
  readonly serviceClusterIpRanges: readonly string[]
  /** --load-balancer-cidr. Without it, Services of type LoadBalancer get no address. */
  readonly loadBalancerRange?: Cidr | undefined
  /** It is set only if the component serves metrics. */
  readonly volumeMetrics?: VolumeMetrics

  /** Saves a third of the writes of a rehearsal in which no Deployment reads that status. */
  readonly skipsReplicaSetStatus?: boolean
  /** Stands in for the heartbeats of simulated nodes that send none. */
  readonly isNodeRunning?: ((name: string) => boolean) | undefined
  readonly nodeMonitorPeriodMs: number
  readonly nodeMonitorGracePeriodMs: number
  readonly nodeStartupGracePeriodMs: number
  /** Nodes per second in a healthy zone. The secondary rate applies in a partially disrupted zone. */
  readonly nodeEvictionRate: number
  readonly secondaryNodeEvictionRate: number
  readonly largeClusterSizeThreshold: number
  readonly unhealthyZoneThreshold: number

  /** --root-ca-file, which is published in kube-root-ca.crt and in token Secrets. */
  readonly rootCa?: string
  /** --service-account-private-key-file: signs the tokens of Secrets. */
  readonly serviceAccountPrivateKey?: string
  /** --cluster-signing-*. CSRs for a signer without a key pair are ignored. */
  readonly clusterSigning: ClusterSigning

  readonly resourceQuotaSyncPeriodMs: number
  readonly persistentVolumeSyncPeriodMs: number
  readonly enableDynamicProvisioning: boolean
  /** Whether to provision hostPath volumes for the StorageClasses of development clusters. */
  readonly enableHostPathProvisioner: boolean
  readonly terminatedPodGcThreshold: number
  /** --legacy-service-account-token-clean-up-period: how long a token Secret must be unused before cleanup. */
  readonly legacyTokenCleanUpPeriodMs: number
  readonly endpointUpdatesBatchPeriodMs: number
  readonly endpointSliceUpdatesBatchPeriodMs: number
  readonly maxEndpointsPerSlice: number
  readonly mirroringUpdatesBatchPeriodMs: number
  readonly mirroringMaxEndpointsPerSubset: number
  readonly horizontalPodAutoscaler: {
    readonly syncPeriodMs: number
    readonly downscaleStabilizationMs: number
    readonly tolerance: number
    readonly cpuInitializationMs: number
    readonly initialReadinessDelayMs: number
  }
}

export interface SigningPair {
  readonly cert: string
  readonly key: string
}

export interface ClusterSigning {
  /** The longest validity of a certificate; a request may ask for less. */
  readonly durationMs: number
  /** The key pairs by signer name. --cluster-signing-cert-file sets the same pair for all four signers. */
  readonly pairs: Readonly<Record<string, SigningPair>>
}

const minuteMs = 60_000

/** Upstream's defaults, used by tests and single-process clusters. */
export const defaultControllerOptions: ControllerOptions = {
  allocateNodeCidrs: false,
  clusterCidrs: [],
  nodeCidrMaskSizeIpv4: 24,
  nodeCidrMaskSizeIpv6: 64,
  serviceClusterIpRanges: [],
  nodeMonitorPeriodMs: 5_000,
  nodeMonitorGracePeriodMs: 50_000,
  nodeStartupGracePeriodMs: minuteMs,
  nodeEvictionRate: 0.1,
  secondaryNodeEvictionRate: 0.01,
  largeClusterSizeThreshold: 50,
  unhealthyZoneThreshold: 0.55,
  clusterSigning: { durationMs: 365 * 24 * 60 * minuteMs, pairs: {} },
  resourceQuotaSyncPeriodMs: 5 * minuteMs,
  persistentVolumeSyncPeriodMs: 15_000,
  enableDynamicProvisioning: true,
  enableHostPathProvisioner: false,
  terminatedPodGcThreshold: 12_500,
  legacyTokenCleanUpPeriodMs: 365 * 24 * 60 * minuteMs,
  endpointUpdatesBatchPeriodMs: 0,
  endpointSliceUpdatesBatchPeriodMs: 0,
  maxEndpointsPerSlice: 100,
  mirroringUpdatesBatchPeriodMs: 0,
  mirroringMaxEndpointsPerSubset: 1000,
  horizontalPodAutoscaler: {
    syncPeriodMs: 15_000,
    downscaleStabilizationMs: 5 * minuteMs,
    tolerance: 0.1,
    cpuInitializationMs: 5 * minuteMs,
    initialReadinessDelayMs: 30_000,
  },
}
