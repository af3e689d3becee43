/**
 * The cases whose responses are known to differ, with the reasons. A listed case fails the test once it matches, and must then be removed.
 */

/** The keys are "area/name". */
export const knownDifferences: Readonly<Record<string, string>> = {
  'workloads/controllerrevision-data-immutable':
    'kube-apiserver compares the data of a ControllerRevision as the text that was sent: of one that was made with spaces in it (as the recorder writes) nothing can be patched. Here it is compared as data, as it comes out for clients that send none',
}

/** Groups with unfinished work, by a prefix of "area/name". Remove a group when no case differs, and list its cases above when few do. */
export const groupsUnderWay: Readonly<Record<string, string>> = {}

/** Cases whose v1.36.0 recording is replaced by a newer one in changed-cases.jsonl.gz, under the change in Kubernetes. */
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
}
