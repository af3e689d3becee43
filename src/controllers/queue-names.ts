/**
 * Upstream's work queue names, which dashboards and alerts use in metrics such as `workqueue_depth{name="deployment"}`. If upstream's
 * controller has several queues, this is the main one. The two certificate controllers share a queue name upstream, so they keep their own
 * names here.
 */
const queueNames: Readonly<Record<string, string>> = {
  'serviceaccount-token-controller': 'serviceaccount_tokens_service',
  'endpoints-controller': 'endpoint',
  'endpointslice-controller': 'endpoint_slice',
  'endpointslice-mirroring-controller': 'endpoint_slice_mirroring',
  'replicationcontroller-controller': 'replicationmanager',
  'pod-garbage-collector-controller': 'orphaned_pods_nodes',
  'resourcequota-controller': 'resourcequota_primary',
  'namespace-controller': 'namespace',
  'serviceaccount-controller': 'serviceaccount',
  'garbage-collector-controller': 'garbage_collector_attempt_to_delete',
  'daemonset-controller': 'daemonset',
  'job-controller': 'job',
  'deployment-controller': 'deployment',
  'replicaset-controller': 'replicaset',
  'horizontal-pod-autoscaler-controller': 'horizontalpodautoscaler',
  'disruption-controller': 'disruption',
  'statefulset-controller': 'statefulset',
  'cronjob-controller': 'cronjob',
  'ttl-controller': 'ttlcontroller',
  'bootstrap-signer-controller': 'bootstrap_signer_queue',
  'token-cleaner-controller': 'token_cleaner',
  'node-ipam-controller': 'cidrallocator_node',
  'node-lifecycle-controller': 'node_lifecycle_controller',
  'persistentvolume-binder-controller': 'claims',
  'persistentvolume-expander-controller': 'volume_expand',
  'clusterrole-aggregation-controller': 'ClusterRoleAggregator',
  'persistentvolumeclaim-protection-controller': 'pvcprotection',
  'persistentvolume-protection-controller': 'pvprotection',
  'ttl-after-finished-controller': 'ttl_jobs_to_delete',
  'root-ca-certificate-publisher-controller': 'root_ca_cert_publisher',
  'ephemeral-volume-controller': 'ephemeral_volume',
  'resourceclaim-controller': 'resource_claim',
  'validatingadmissionpolicy-status-controller': 'validatingadmissionpolicy-status',
  'taint-eviction-controller': 'noexec_taint_pod',
  'service-cidr-controller': 'ipaddresses',
  'volumeattributesclass-protection-controller': 'vacprotection',
}

export const queueNameOf = (controller: string): string => queueNames[controller] ?? controller
