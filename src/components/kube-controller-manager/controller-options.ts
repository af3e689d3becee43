/** Translates the flags of kube-controller-manager into ControllerOptions. */
import { controllerMakers } from '../../controllers/registry.js'
import { type ClusterSigning, type ControllerOptions, defaultControllerOptions, type SigningPair } from '../../controllers/options.js'
import { componentAccess } from '../../client/kubeconfig/in-cluster.js'
import { FlagError, type FlagDefinition, type Flags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { type Cidr, parseCidr } from '../../api/ip.js'
import { controllerManagerOwnFlags } from '../../component-base/flags/own-flags.js'

export const controllerFlags: readonly string[] = [
  ...controllerManagerOwnFlags.map(({ name }) => name),
  'allocate-node-cidrs',
  'cluster-cidr',
  'service-cluster-ip-range',
  'node-cidr-mask-size',
  'node-cidr-mask-size-ipv4',
  'node-cidr-mask-size-ipv6',
  'node-monitor-period',
  'node-monitor-grace-period',
  'node-startup-grace-period',
  'node-eviction-rate',
  'secondary-node-eviction-rate',
  'large-cluster-size-threshold',
  'unhealthy-zone-threshold',
  'root-ca-file',
  'service-account-private-key-file',
  'cluster-signing-cert-file',
  'cluster-signing-key-file',
  'cluster-signing-duration',
  'resource-quota-sync-period',
  'pvclaimbinder-sync-period',
  'enable-dynamic-provisioning',
  'enable-hostpath-provisioner',
  'terminated-pod-gc-threshold',
  'endpoint-updates-batch-period',
  'endpointslice-updates-batch-period',
  'max-endpoints-per-slice',
  'mirroring-endpointslice-updates-batch-period',
  'mirroring-max-endpoints-per-subset',
  'legacy-service-account-token-clean-up-period',
  ...['sync-period', 'downscale-stabilization', 'tolerance', 'cpu-initialization-period', 'initial-readiness-delay'].map(
    (name) => `horizontal-pod-autoscaler-${name}`,
  ),
]

/** The common prefix of each signer's certificate and key flags. */
const signers: Readonly<Record<string, string>> = {
  'kubernetes.io/kube-apiserver-client': 'cluster-signing-kube-apiserver-client',
  'kubernetes.io/kube-apiserver-client-kubelet': 'cluster-signing-kubelet-client',
  'kubernetes.io/kubelet-serving': 'cluster-signing-kubelet-serving',
  'kubernetes.io/legacy-unknown': 'cluster-signing-legacy-unknown',
}
export const signerFlags: readonly string[] = Object.values(signers).flatMap((stem) => [`${stem}-cert-file`, `${stem}-key-file`])

/** Returns the --concurrent-*-syncs flags of the implemented controllers. */
export function concurrencyFlags(definitions: readonly FlagDefinition[]): { flag: string; controller: string }[] {
  return definitions
    .filter(({ name }) => /(^|-)concurrent-.*-syncs$/.test(name))
    .map(({ name, section = '' }) => ({
      flag: name,
      controller: name === 'concurrent-serviceaccount-token-syncs' ? 'serviceaccount-token-controller' : section,
    }))
    .filter(({ controller }) => controllerMakers[controller] !== undefined)
}

export function controllerOptions(flags: Flags, deps: HostedDeps): ControllerOptions {
  const serviceAccountPrivateKey = readFlagFile(flags, 'service-account-private-key-file', deps.resolvePath)
  // As upstream, the root CA defaults to the CA in the manager's own kubeconfig.
  const rootCa = readFlagFile(flags, 'root-ca-file', deps.resolvePath) ?? componentAccess(flags.string('kubeconfig'), deps).ca
  const clusterCidrs = listOf(flags.string('cluster-cidr'))
  const allocateNodeCidrs = flags.bool('allocate-node-cidrs')
  if (allocateNodeCidrs && clusterCidrs.length === 0)
    throw new FlagError(
      '--cluster-cidr is required with --allocate-node-cidrs',
      'Specify the pod network, for example --cluster-cidr=10.244.0.0/16.',
    )
  const maskSize = (name: string, fallback: number) => flags.int(name) || fallback
  const common = flags.int('node-cidr-mask-size')
  return {
    allocateNodeCidrs,
    clusterCidrs,
    nodeCidrMaskSizeIpv4: maskSize('node-cidr-mask-size-ipv4', common || defaultControllerOptions.nodeCidrMaskSizeIpv4),
    nodeCidrMaskSizeIpv6: maskSize('node-cidr-mask-size-ipv6', common || defaultControllerOptions.nodeCidrMaskSizeIpv6),
    serviceClusterIpRanges: listOf(flags.string('service-cluster-ip-range')),
    loadBalancerRange: loadBalancerRange(flags),
    nodeMonitorPeriodMs: flags.durationMs('node-monitor-period'),
    nodeMonitorGracePeriodMs: flags.durationMs('node-monitor-grace-period'),
    nodeStartupGracePeriodMs: flags.durationMs('node-startup-grace-period'),
    nodeEvictionRate: Number(flags.string('node-eviction-rate')),
    secondaryNodeEvictionRate: Number(flags.string('secondary-node-eviction-rate')),
    largeClusterSizeThreshold: flags.int('large-cluster-size-threshold'),
    unhealthyZoneThreshold: Number(flags.string('unhealthy-zone-threshold')),
    ...(rootCa ? { rootCa } : {}),
    ...(serviceAccountPrivateKey ? { serviceAccountPrivateKey } : {}),
    clusterSigning: clusterSigning(flags, deps),
    resourceQuotaSyncPeriodMs: flags.durationMs('resource-quota-sync-period'),
    persistentVolumeSyncPeriodMs: flags.durationMs('pvclaimbinder-sync-period'),
    enableDynamicProvisioning: flags.bool('enable-dynamic-provisioning'),
    enableHostPathProvisioner: flags.bool('enable-hostpath-provisioner'),
    terminatedPodGcThreshold: flags.int('terminated-pod-gc-threshold'),
    legacyTokenCleanUpPeriodMs: flags.durationMs('legacy-service-account-token-clean-up-period'),
    endpointUpdatesBatchPeriodMs: flags.durationMs('endpoint-updates-batch-period'),
    endpointSliceUpdatesBatchPeriodMs: flags.durationMs('endpointslice-updates-batch-period'),
    maxEndpointsPerSlice: flags.int('max-endpoints-per-slice'),
    mirroringUpdatesBatchPeriodMs: flags.durationMs('mirroring-endpointslice-updates-batch-period'),
    mirroringMaxEndpointsPerSubset: flags.int('mirroring-max-endpoints-per-subset'),
    horizontalPodAutoscaler: {
      syncPeriodMs: flags.durationMs('horizontal-pod-autoscaler-sync-period'),
      downscaleStabilizationMs: flags.durationMs('horizontal-pod-autoscaler-downscale-stabilization'),
      tolerance: Number(flags.string('horizontal-pod-autoscaler-tolerance')),
      cpuInitializationMs: flags.durationMs('horizontal-pod-autoscaler-cpu-initialization-period'),
      initialReadinessDelayMs: flags.durationMs('horizontal-pod-autoscaler-initial-readiness-delay'),
    },
  }
}

export function loadBalancerRange(flags: Flags): Cidr | undefined {
  const text = flags.string('load-balancer-cidr')
  const range = parseCidr(text)
  if (text !== '' && !range)
    throw new FlagError(`--load-balancer-cidr: ${JSON.stringify(text)} is not a CIDR`, 'Specify a range such as 192.0.2.0/24.')
  return range
}

function clusterSigning(flags: Flags, deps: HostedDeps): ClusterSigning {
  const pairOf = (stem: string): SigningPair | undefined => {
    const [cert, key] = [
      readFlagFile(flags, `${stem}-cert-file`, deps.resolvePath),
      readFlagFile(flags, `${stem}-key-file`, deps.resolvePath),
    ]
    if ((cert === undefined) !== (key === undefined))
      throw new FlagError(`--${stem}-cert-file and --${stem}-key-file are both required if either is set`)
    return cert !== undefined && key !== undefined ? { cert, key } : undefined
  }
  const common = pairOf('cluster-signing')
  const pairs: Record<string, SigningPair> = {}
  let ownPairs = 0
  for (const [signer, stem] of Object.entries(signers)) {
    const own = pairOf(stem)
    if (own) ownPairs++
    const pair = own ?? common
    if (pair) pairs[signer] = pair
  }
  if (common && ownPairs > 0)
    throw new FlagError(
      '--cluster-signing-cert-file cannot be combined with the certificate flags of individual signers',
      'Specify one CA for all signers, or a CA for each signer.',
    )
  return { durationMs: flags.durationMs('cluster-signing-duration'), pairs }
}

const listOf = (text: string): string[] => text.split(',').filter((item) => item !== '')
