/**
 * The cases whose responses are known to differ, with the reasons. A listed case fails the test once it matches, and must then be removed.
 */

/** The keys are "area/name". */
export const knownDifferences: Readonly<Record<string, string>> = {}

/** Groups with unfinished work, by a prefix of "area/name". Remove a group when no case differs, and list its cases above when few do. */
export const groupsUnderWay: Readonly<Record<string, string>> = {}

/** Cases whose recording is replaced by a newer one in changed-cases.jsonl.gz, under the reason. */
export const changedUpstream: Readonly<Record<string, readonly string[]>> = {
  'v1.37 counts the generation of a HorizontalPodAutoscaler': [
    'admission-policy/match-policy-exact-skips',
    'apply-ownership/conflict-across-api-versions',
    'apply-ownership/same-manager-two-api-versions',
    'policy-and-misc/hpa-status-subresource',
    'policy-and-misc/hpa-v1-annotation-metrics-read-v2',
    'policy-and-misc/hpa-v1-cpu-to-v2',
    'policy-and-misc/hpa-v1-defaults-and-v2-view',
    'policy-and-misc/hpa-v2-default-metrics',
    'policy-and-misc/hpa-v2-metrics-to-v1-annotations',
    'policy-and-misc/hpa-v2-update-through-v1-keeps',
  ],
  'v1.37 accepts minReplicas: 0 in a HorizontalPodAutoscaler': ['policy-and-misc/hpa-replica-rules'],
  'v1.37 defaults maxUnavailable of a StatefulSet to 1': [
    'apply-basic/stateful-set',
    'apply-lists/claim-templates-unchanged-with-defaults',
    'workloads/statefulset-mutable-fields',
    'workloads/statefulset-name-must-be-label-like',
    'workloads/statefulset-scale',
    'workloads/statefulset-table',
  ],
  'v1.37 names the immutable field of a StatefulSet in the error': [
    'apply-lists/claim-templates-change-forbidden',
    'workloads/statefulset-immutable-fields',
  ],
  'v1.37 names the index of an invalid owner reference': [
    'apply-lists/owner-references-without-uid',
    'crd-objects/metadata-finalizers-and-owner-refs',
    'rest/owner-references-event-owner',
  ],
  'v1.37 lets a suspended Job change its placement before it starts': ['batch/job-suspended-template-without-condition-immutable'],
  'v1.37 defaults preventPodSchedulingIfMissing of a CSIDriver to false': [
    'storage/csidriver-defaults-and-table',
    'storage/csidriver-token-requests',
  ],
  'v1.37 gives a CSINode a status': ['storage/csinode-basic-and-table'],
  'v1.38 defaults the protocol of an HTTP probe in a pod': ['containers/probe-http-defaults'],
  'v1.38 validates and stores stop signals': ['containers/lifecycle-stop-signal', 'features-v1.37/alpha-pod-fields-are-dropped'],
  'v1.38 returns a Status for an unknown path': [
    'crd-definition/delete-returns-terminating-then-gone',
    'crd-definition/unserved-version-is-404',
    'crd-objects/short-name-is-not-a-path',
    'negotiation/discovery-group',
    'negotiation/double-slash-and-escapes',
    'rbac/cluster-admin-role',
    'rbac/non-resource-urls',
    'rbac/superuser-group',
    'workloads/deployment-old-api-versions-absent',
  ],
  'v1.38 reports TooFew and TooShort for custom resources': ['crd-objects/object-size-bounds', 'crd-objects/string-length-bounds'],
  'v1.38 counts the generation of a ClusterTrustBundle and a PodCertificateRequest': [
    'features-v1.37/pod-certificate-request-rules',
    'features-v1.37/trust-bundle-rules',
  ],
  'v1.38 reports a changed value of a PriorityClass as invalid': ['policy-and-misc/prio-immutable'],
  'v1.38 reports a missing storageClassName of a CSIStorageCapacity as required': ['storage/csicapacity-rules'],
  'the first recording sent JSON with spaces, and Kubernetes compares the data of a ControllerRevision as text': [
    'workloads/controllerrevision-data-immutable',
  ],
}
