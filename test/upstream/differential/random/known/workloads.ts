/** The known differences in pods and in the kinds that create, scale or configure them. */
import type { LabelSelector } from '../../../../../src/api/types/meta-v1.js'
import { isValidSelector } from '../../../../../src/api/validation/core/workload-template.js'
import type { KnownDifference } from '../ledger.js'
import type { Step } from '../step.js'

export const withPodSpec = /\/(pods|podtemplates|replicationcontrollers|daemonsets|deployments|replicasets|statefulsets|jobs|cronjobs)\b/

/** Each pattern matches a request that can repeat the key of a list item. A JSON patch does not show the other items. */
const repeatedItems = [
  /ownerReferences":\[.*(?<uid>"uid":"[^"]*").*\k<uid>/,
  /finalizers":\[(?:[^\]]*,)?(?<finalizer>"[^"]*"),(?:[^\]]*,)?\k<finalizer>/,
  /conditions":\[[^\]]*(?<type>"type":"[^"]*")[^\]]*\k<type>/,
  /conditions":\[[^\]]*?\{(?![^}]*"type":"[^"])/,
  /"path":"\/(?:metadata\/(?:finalizers|ownerReferences)|status\/conditions)\/[-\d]/,
]

function hasInvalidSelector({ body }: Step): boolean {
  const selector = (body as { spec?: { selector?: LabelSelector } } | undefined)?.spec?.selector
  return selector !== undefined && !isValidSelector(selector)
}

export const inWorkloads: readonly KnownDifference[] = [
  {
    resource: /\/poddisruptionbudgets$/,
    summary: /^cause missing FieldValueRequired metadata\.ownerReferences\[\]\.\w+$/,
    when: ({ verb }) => verb === 'create',
    reason: 'Both servers skip the metadata of an invalid new budget, but the generated rules of Kubernetes still report its owners.',
  },
  {
    resource: /^apps\/v1\/(daemonsets|deployments|replicasets|statefulsets)$/,
    summary: /^cause missing \w+ spec\.template\.spec\.(tolerations\[\]\.key|podNetwork|\S*seccompProfile\.(type|oci\S*))$/,
    when: hasInvalidSelector,
    reason:
      'Both servers skip the pod template after an invalid selector, but the generated rules of Kubernetes still report a few fields.',
  },
  {
    resource: withPodSpec,
    summary: /^cause (missing|extra) \w+ \S+\.seccompProfile\.oci\.(ref|baseProfile\.localhostProfile)$/,
    reason: 'Both servers reject an OCI seccomp profile, whose gate is off. Kubernetes also reports more errors inside it.',
  },
  {
    resource: /^batch\/v1\/jobs$/,
    summary: /^warning missing child pods are preserved/,
    request: /^DELETE .*shardSelector=shardRange\(object\.metadata\.name,/,
    reason: 'Kubernetes warns about orphaned pods before it rejects an invalid shard selector.',
  },
  {
    resource: /\/(horizontalpodautoscalers|events)\b/,
    summary: /^(body \w+ \.metadata\.managedFields|code 500 is \d+: .*duplicate entries for key)/,
    history: new RegExp(repeatedItems.map(({ source }) => source).join('|')),
    reason: 'If two items of a list have the same key, Kubernetes cannot track an update or run an apply across API versions.',
  },
  {
    resource: /^v1\/(bindings|pods\/binding)$/,
    summary: /^code 500 is (400|404|422): /,
    detail: /^Kubernetes: "\[?(target\.(kind|name)|metadata\.(labels|annotations)): /,
    reason: 'Kubernetes returns 500 for a Binding with an invalid target, label or annotation. Quorate returns 422.',
  },
  {
    resource: /\/statefulsets$/,
    summary: /^cause (missing|extra) \w+ spec\.template\.spec\.volumes\[\]\.(name|persistentVolumeClaim\.claimName)$/,
    history: /volumeClaimTemplates(":\[.*\},\{|\/1")/,
    reason: 'Kubernetes validates the claim templates of a StatefulSet as volumes in a random order, so the index of an error varies.',
  },
  {
    resource: /^v1\/pods$/,
    summary: /^code 500 is 4\d\d: (invalid resource name|resource name may not be empty)/,
    request: /"runtimeClassName":"(\.{0,2}|[^"]*[/%][^"]*)"/,
    reason: 'Kubernetes returns 500 for a runtimeClassName that cannot be part of a URL. Quorate rejects it as a client error.',
  },
  {
    resource: /^v1\/pods\/eviction$/,
    summary: /^code (404|409|500) is 422: /,
    detail: /Quorate: "DeleteOptions\.meta\.k8s\.io /,
    reason:
      "Kubernetes validates an eviction's deleteOptions last, after it has changed the pod. Quorate deliberately validates them first.",
  },
  {
    resource: /^v1\/pods\b/,
    summary: /^(body extra \.metadata\.managedFields|cause extra FieldValueForbidden spec(\.ephemeralContainers)?$)/,
    detail: /f:ephemeralContainers|may not be changed|may not change fields/,
    request: /ephemeralContainers.*(ports|resizePolicy|restartPolicyRules)":\[\]/,
    reason: 'Quorate keeps these empty lists of an ephemeral container in order to reject them, so they also count as a change.',
  },
  {
    resource: withPodSpec,
    summary: /^cause missing FieldValueInvalid .*\.volumes\[\]\..*\.(user|defaultUser)$/,
    reason: 'If a volume has two sources, Kubernetes drops the fields of a disabled feature only from the first, and validates the others.',
  },
]
