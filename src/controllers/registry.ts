/**
 * Lists every controller under the name that kube-controller-manager uses for it (see names.ts). Each entry is a factory. It returns a new
 * controller on every call, because a controller holds the state of one run. It returns undefined if the options leave the controller
 * nothing to do, such as a signer that has no key.
 */
import { bundleDigest } from '../pki/pem.js'
import { issueForRequest, notAfterMsOf, readRequest } from '../pki/signing-requests.js'
import { tokenSigner } from '../pki/token-signer.js'
import { attachDetachController } from './attach-detach/attach-detach.js'
import { bootstrapSignerController } from './bootstrap-signer/bootstrap-signer.js'
import { serviceAccountTokenController } from './serviceaccount-token/serviceaccount-token.js'
import { tokenCleanerController } from './token-cleaner/token-cleaner.js'
import { certificateApprovingController } from './csr-approving/csr-approving.js'
import { certificateCleanerController } from './csr-cleaner/csr-cleaner.js'
import { certificateSigningController } from './csr-signing/csr-signing.js'
import { ObjectMonitors } from './common/object-monitors.js'
import { garbageCollector } from './garbage-collector/garbage-collector.js'
import { clusterRoleAggregationController } from './clusterrole-aggregation/clusterrole-aggregation.js'
import type { Controller } from './controller.js'
import { corednsSpreadController } from './coredns-spread/coredns-spread.js'
import { deviceTaintEvictionController } from './device-taint-eviction/device-taint-eviction.js'
import { disruptionController } from './disruption/disruption.js'
import { hostPathProvisioner } from './host-path-provisioner/host-path-provisioner.js'
import { developmentVolumes } from './host-path-provisioner/objects.js'
import { jobController } from './job/job.js'
import { namespaceController } from './namespace/namespace.js'
import { cronJobController } from './cronjob/cronjob.js'
import { daemonSetController } from './daemonset/daemonset.js'
import { deploymentController } from './deployment/deployment.js'
import { endpointController } from './endpoint/endpoint.js'
import { endpointSliceMirroringController } from './endpointslice-mirroring/endpointslice-mirroring.js'
import { endpointSliceController } from './endpointslice/endpointslice.js'
import { nodeIpamController } from './node-ipam/node-ipam.js'
import { persistentVolumeBinder } from './persistent-volume-binder/persistent-volume-binder.js'
import { persistentVolumeProtectionController } from './pv-protection/pv-protection.js'
import { persistentVolumeClaimProtectionController } from './pvc-protection/pvc-protection.js'
import { ephemeralVolumeController } from './ephemeral-volume/ephemeral-volume.js'
import { resourceClaimController } from './resource-claim/resource-claim.js'
import { serviceCidrController } from './service-cidr/service-cidr.js'
import { volumeAttributesClassProtectionController } from './vac-protection/vac-protection.js'
import { volumeExpandController } from './volume-expand/volume-expand.js'
import { podGarbageCollectorController } from './pod-gc/pod-gc.js'
import { ttlController } from './ttl/ttl.js'
import { validatingAdmissionPolicyStatusController } from './validating-admission-policy-status/validating-admission-policy-status.js'
import { nodeLifecycleController } from './node-lifecycle/node-lifecycle.js'
import { legacyTokenCleanerController } from './legacy-serviceaccount-token-cleaner/legacy-serviceaccount-token-cleaner.js'
import { horizontalPodAutoscalerController } from './horizontal-pod-autoscaler/horizontal-pod-autoscaler.js'
import { controllerNames } from './names.js'
import type { ControllerOptions } from './options.js'
import { replicaController, replicaSetFlavor, replicationControllerFlavor } from './replicaset/replicaset.js'
import { statefulSetController } from './statefulset/statefulset.js'
import { ttlAfterFinishedController } from './ttl-after-finished/ttl-after-finished.js'
import { resourceQuotaController } from './resourcequota/resourcequota.js'
import { rootCaPublisher } from './root-ca-publisher/root-ca-publisher.js'
import { serviceAccountController } from './serviceaccount/serviceaccount.js'
import { taintEvictionController } from './taint-eviction/taint-eviction.js'
import { loadBalancerAddressController } from './load-balancer-address/load-balancer-address.js'
import { podCertificateCleanerController } from './pod-certificate-cleaner/pod-certificate-cleaner.js'
import { simulatedCsiController } from './simulated-csi/simulated-csi.js'
import { storageVersionMigratorController } from './storage-version-migrator/storage-version-migrator.js'
import { trustBundlePublisher } from './trust-bundle-publisher/trust-bundle-publisher.js'

/** State shared by the controllers of one process. */
export interface SharedParts {
  readonly monitors: ObjectMonitors
}

export type ControllerMaker = (options: ControllerOptions, shared: SharedParts) => Controller | readonly Controller[] | undefined

export const controllerMakers: Readonly<Record<string, ControllerMaker>> = {
  'certificatesigningrequest-signing-controller': ({ clusterSigning }) =>
    Object.keys(clusterSigning.pairs).length === 0
      ? undefined
      : certificateSigningController({ ...clusterSigning, read: readRequest, issue: issueForRequest }),
  'certificatesigningrequest-approving-controller': () => certificateApprovingController(readRequest),
  'certificatesigningrequest-cleaner-controller': () => certificateCleanerController(notAfterMsOf),
  'serviceaccount-token-controller': ({ rootCa, serviceAccountPrivateKey: key }) =>
    key === undefined ? undefined : serviceAccountTokenController({ ...(rootCa === undefined ? {} : { rootCa }), sign: tokenSigner(key) }),
  'bootstrap-signer-controller': () => bootstrapSignerController(),
  'token-cleaner-controller': () => tokenCleanerController(),
  'legacy-serviceaccount-token-cleaner-controller': ({ legacyTokenCleanUpPeriodMs }) =>
    legacyTokenCleanerController(legacyTokenCleanUpPeriodMs),
  'garbage-collector-controller': (_, { monitors }) => garbageCollector(monitors),
  'resourcequota-controller': ({ resourceQuotaSyncPeriodMs: syncPeriodMs }, { monitors }) =>
    resourceQuotaController({ syncPeriodMs, monitors }),
  'namespace-controller': () => namespaceController(),
  'serviceaccount-controller': () => serviceAccountController(),
  'clusterrole-aggregation-controller': () => clusterRoleAggregationController(),
  // Without a root CA, publish an empty ConfigMap, because pods mount it.
  'root-ca-certificate-publisher-controller': ({ rootCa = '' }) => rootCaPublisher(rootCa),
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': ({ rootCa }) =>
    rootCa ? trustBundlePublisher(rootCa, bundleDigest(rootCa)) : undefined,
  'podcertificaterequest-cleaner-controller': () => podCertificateCleanerController(),
  'storage-version-migrator-controller': () => storageVersionMigratorController(),
  'endpoints-controller': ({ endpointUpdatesBatchPeriodMs: batchPeriodMs }) => endpointController({ batchPeriodMs }),
  'endpointslice-controller': ({ endpointSliceUpdatesBatchPeriodMs: batchPeriodMs, maxEndpointsPerSlice }) =>
    endpointSliceController({ batchPeriodMs, endpointsPerSliceMax: maxEndpointsPerSlice }),
  'endpointslice-mirroring-controller': ({ mirroringUpdatesBatchPeriodMs: batchPeriodMs, mirroringMaxEndpointsPerSubset }) =>
    endpointSliceMirroringController({ batchPeriodMs, endpointsPerSubsetMax: mirroringMaxEndpointsPerSubset }),
  'node-lifecycle-controller': (options) =>
    nodeLifecycleController({
      monitorPeriodMs: options.nodeMonitorPeriodMs,
      grace: { monitorMs: options.nodeMonitorGracePeriodMs, startupMs: options.nodeStartupGracePeriodMs },
      isNodeRunning: options.isNodeRunning,
      rate: options.nodeEvictionRate,
      secondaryRate: options.secondaryNodeEvictionRate,
      unhealthyThreshold: options.unhealthyZoneThreshold,
      largeClusterSize: options.largeClusterSizeThreshold,
    }),
  'node-ipam-controller': (options) =>
    options.allocateNodeCidrs
      ? nodeIpamController({
          clusterCidrs: options.clusterCidrs,
          serviceCidrs: options.serviceClusterIpRanges,
          maskSizeIpv4: options.nodeCidrMaskSizeIpv4,
          maskSizeIpv6: options.nodeCidrMaskSizeIpv6,
        })
      : undefined,
  'pod-garbage-collector-controller': ({ terminatedPodGcThreshold }) => podGarbageCollectorController(terminatedPodGcThreshold),
  'persistentvolume-binder-controller': (options) => [
    persistentVolumeBinder({
      metrics: options.volumeMetrics,
      syncPeriodMs: options.persistentVolumeSyncPeriodMs,
      provisions: options.enableDynamicProvisioning,
      provisionsHostPaths: options.enableHostPathProvisioner,
    }),
    ...(options.enableHostPathProvisioner ? [hostPathProvisioner(developmentVolumes)] : []),
  ],
  'persistentvolume-attach-detach-controller': (options) => attachDetachController(options.volumeMetrics),
  'persistentvolume-protection-controller': () => persistentVolumeProtectionController(),
  'persistentvolumeclaim-protection-controller': () => persistentVolumeClaimProtectionController(),
  'volumeattributesclass-protection-controller': () => volumeAttributesClassProtectionController(),
  'persistentvolume-expander-controller': () => volumeExpandController(),
  'ephemeral-volume-controller': () => ephemeralVolumeController(),
  'resourceclaim-controller': () => resourceClaimController(),
  'device-taint-eviction-controller': () => deviceTaintEvictionController(),
  'service-cidr-controller': () => serviceCidrController(),
  'ttl-controller': () => ttlController(),
  'validatingadmissionpolicy-status-controller': () => validatingAdmissionPolicyStatusController(),
  'taint-eviction-controller': () => taintEvictionController(),
  'horizontal-pod-autoscaler-controller': ({ horizontalPodAutoscaler }) => horizontalPodAutoscalerController(horizontalPodAutoscaler),
  'deployment-controller': () => deploymentController(),
  'replicaset-controller': ({ skipsReplicaSetStatus }) => replicaController(replicaSetFlavor, skipsReplicaSetStatus),
  'replicationcontroller-controller': () => replicaController(replicationControllerFlavor),
  'daemonset-controller': () => daemonSetController(),
  'statefulset-controller': () => statefulSetController(),
  'job-controller': () => jobController(),
  'disruption-controller': () => disruptionController(),
  'cronjob-controller': () => cronJobController(),
  'ttl-after-finished-controller': () => ttlAfterFinishedController(),
  'coredns-spread-controller': () => corednsSpreadController(),
  'load-balancer-address-controller': ({ loadBalancerRange }) => loadBalancerRange && loadBalancerAddressController(loadBalancerRange),
  'simulated-csi-controller': () => simulatedCsiController(),
}

/** Creates the named controllers that Quorate implements, in upstream's order. */
export function makeControllers(names: ReadonlySet<string>, options: ControllerOptions): Controller[] {
  const shared = { monitors: new ObjectMonitors() }
  return controllerNames.filter((name) => names.has(name)).flatMap((name) => controllerMakers[name]?.(options, shared) ?? [])
}
