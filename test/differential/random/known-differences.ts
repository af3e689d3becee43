/** The ledger: the differences from kube-apiserver that are deliberate or not worth matching. Keep each entry as narrow as its reason. */
import type { KnownDifference } from './ledger.js'

const withPodSpec = /\/(pods|podtemplates|replicationcontrollers|daemonsets|deployments|replicasets|statefulsets|jobs|cronjobs)\b/

const namelessSecret = /"secrets":\[(\{[^{}]*\},)*\{(?![^{}]*"name":"[^"])[^{}]*\}|"path":"\/secrets\b/
const zeroQuantityReason =
  'In an atomic list, Kubernetes counts an omitted quantity as a change from a stored zero, so its writer takes the list.'
const emptyReason = 'Quorate treats an empty list or map as an omitted one. A few rules of Kubernetes treat it as set.'

/** Lists a rejection that Kubernetes bases on one of `fields` being sent empty. `cause` matches the reason and the path. */
function emptyIsSet(resource: RegExp, fields: string, cause: string): KnownDifference {
  return {
    resource,
    summary: new RegExp(`^(cause missing|code 422 is \\d+:) FieldValue${cause}$`),
    request: new RegExp(`(${fields})"(,"value")?:(\\[\\]|\\{\\})`),
    reason: emptyReason,
  }
}

export const knownDifferences: readonly KnownDifference[] = [
  emptyIsSet(withPodSpec, 'claims', 'Forbidden .*spec\\.resources\\.claims'),
  emptyIsSet(withPodSpec, 'supplementalGroups', 'Forbidden .*securityContext\\.supplementalGroups'),
  emptyIsSet(
    withPodSpec,
    'ports|resizePolicy|restartPolicyRules',
    'Forbidden .*ephemeralContainers\\[\\]\\.(ports|resizePolicy|restartPolicyRules)',
  ),
  emptyIsSet(withPodSpec, 'limits|requests|claims', 'Forbidden .*ephemeralContainers\\[\\]\\.resources'),
  emptyIsSet(withPodSpec, 'finalizers|ownerReferences|managedFields', 'Forbidden .*volumeClaimTemplate\\.metadata\\.\\w+s'),
  emptyIsSet(/resourceclaimtemplates$/, 'finalizers|ownerReferences|managedFields', 'Forbidden spec\\.metadata\\.\\w+s'),
  emptyIsSet(/^v1\/(configmaps|secrets)$/, 'data|binaryData', 'Forbidden (data|binaryData)'),
  emptyIsSet(/customresourcedefinitions$/, 'dependencies', 'Forbidden .*\\.dependencies'),
  {
    resource: /^v1\/(configmaps|secrets)$/,
    summary: /^(cause missing|code 422 is 200:) FieldValueForbidden (binaryData|data)$/,
    request: /"(binaryData|data)":\{[^}]*:null/,
    reason: 'Kubernetes counts null as a change from empty binary data in an immutable object. Quorate does not.',
  },
  {
    resource: /^v1\/services$/,
    summary: /^code 500 is 422: duplicate nodePort/,
    reason: 'Kubernetes returns 500 for an update that repeats a nodePort. Quorate returns 422.',
  },
  {
    resource: /./,
    summary: /^code 500 is \d+: /,
    detail: /^Kubernetes: "(map: .* does not contain declared merge key|no elements in any of the given slices)/,
    request: /\{"\$patch":"replace"\}|"\$setElementOrder\/\w+":\[\]/,
    reason:
      'Kubernetes returns 500 if a strategic merge patch replaces a list with keyless items or orders an empty list. Quorate merges it.',
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^status differs \.kind of 409$/,
    request: /^DELETE \S*\/customresourcedefinitions[? ].*"preconditions"/,
    reason:
      'A failed precondition names the kind in a deletecollection of CRDs, and the resource in a delete. Quorate always names the latter.',
  },
  emptyIsSet(/resourceslices$/, 'devices|sharedCounters', 'Invalid spec'),
  emptyIsSet(/horizontalpodautoscalers$/, 'policies', 'Required spec\\.behavior\\.scale(Up|Down)\\.policies'),
  {
    resource: /./,
    summary: /^new version of (same|unknown) content is same version of \1 content$/,
    reason: 'If an update sets only empty or ignored fields, Kubernetes can store a new time in managedFields. Quorate writes nothing.',
  },
  {
    resource: /^v1\/pods$/,
    summary: /^code 403 is \d+: pods "" is forbidden: pod rejected: Pod Overhead set/,
    request: /"overhead":\{\}/,
    reason: emptyReason,
  },
  {
    resource: /webhookconfigurations$/,
    summary: /^body differs \.metadata\.generation$/,
    history: /caBundle"(,"value")?:""/,
    reason: 'Kubernetes counts an empty caBundle as a change from an omitted one, and increases the generation.',
  },
  {
    resource: /\/(endpointslices|resourceslices)$/,
    summary: /^(body differs \.metadata\.generation|new version of new content is same version of same content)$/,
    request:
      /deprecatedTopology|partitionTypeAttribute|skipNodeOperations|compatibilityGroups|nodeAllocatableResources|\b(bools|ints|strings|versions)\b/,
    reason: 'Kubernetes increases the generation for a field that it then drops, because the field is read-only or its feature is off.',
  },
  {
    resource: /\/(devicetaintrules|resourceslices)\b/,
    summary: /^body missing .*\.f:taint(\.f:timeAdded)?$/,
    detail: /f:timeAdded: |f:taint: Kubernetes: \{"f:timeAdded":\{\}\}, /,
    reason: 'In Kubernetes, the writer of a device taint owns its default timeAdded. In Quorate, nobody does.',
  },
  {
    resource: /\/resourceclaim(template)?s$/,
    summary: /^(cause missing|code 422 is 403:) FieldValueForbidden spec\.devices\.requests\[\]\.adminAccess$/,
    detail: /requires the `resource\.kubernetes\.io\/admin-access: true` label|Quorate: ".* is invalid/,
    reason: 'Quorate checks the namespace label for adminAccess only if the claim has no other errors.',
  },
  {
    resource: /\/resourceclaim(template)?s$/,
    summary: /^cause missing \w+ (spec\.)+devices\.requests\[\]\.(exactly|firstAvailable\[\])/,
    request: /"exactly":.*"firstAvailable":|"firstAvailable":.*"exactly":|"path":"[^"]*\/(exactly|firstAvailable)"/,
    detail: /: Required value$|: Unsupported value|: Too many|: a lowercase RFC 1123|: Duplicate value|: must be no more than \d+ bytes$/,
    reason: 'If a device request has both exactly and firstAvailable, Kubernetes also reports some errors inside them.',
  },
  {
    resource: /^differential\.quorate\.dev\/.*\/scale$/,
    summary: /^code 500 is (200|400|409): failed to (convert (new|live) object|create manager for existing fields)/,
    request: /apply-patch/,
    reason: "Kubernetes returns 500 for most server-side applies to a custom resource's scale. Quorate returns 400 if the replicas change.",
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^cause extra FieldValueInvalid .*x-kubernetes-validations\[\]\.fieldPath$/,
    request: /"(id|\$schema|\$ref|additionalItems|patternProperties|definitions|dependencies)":|"items":\[|unknown-fields":false/,
    reason: "Kubernetes does not check a rule's fieldPath in a schema that it rejects for an unsupported keyword.",
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^body differs \.pages\[\]\.rows$/,
    detail: /Kubernetes: null, Quorate: \[\]$/,
    reason: 'The rows of an empty Table of CRDs are null in Kubernetes, and an empty list in Quorate.',
  },
  {
    resource: /\/(apiservices|flowschemas|customresourcedefinitions)\/status$/,
    summary: /^cause \w+ \w+ status\.conditions\[\]|^code (200 is 422|422 is 200): the server rejected our request/,
    history: /\/status\b.*conditions/,
    reason: "The API server's own controller restores the conditions of these kinds, at a different time in each server.",
  },
  {
    resource: /^differential\.quorate\.dev\/.*\/scale$/,
    summary: /^body differs \.rows\[\]\.cells\[\]$/,
    detail: /cells\[1\]: Kubernetes: null, Quorate: 0$/,
    reason: "The Table of a custom resource's Scale shows zero replicas as null in Kubernetes.",
  },
  {
    resource: /./,
    summary: /^warning (missing|extra) \.metadata\.ownerReferences contains duplicate entries/,
    detail: /entries(, which are dropped| after mutating admission happens|; API server dedups)/,
    reason: 'Quorate words the warning about duplicate ownerReferences differently.',
  },
  {
    resource: /./,
    summary: /^warning (missing|extra) unknown field/,
    detail: /\.\$(setElementOrder\/|deleteFromPrimitiveList\/|patch\b|retainKeys\b)/,
    reason: 'The warning about a strategic merge directive inside a replaced list has another path, or is missing.',
  },
  {
    resource: /^v1\/serviceaccounts$/,
    summary:
      /^body \w+ \.metadata\.managedFields|^status \w+ \.reason of 500$|^cause extra {2}$|^code 500 is \d+: failed to create manager/,
    history: namelessSecret,
    reason: 'Kubernetes stops tracking the fields of a ServiceAccount that lists a secret without a name. Quorate tracks the other fields.',
  },
  {
    resource: /\/(horizontalpodautoscalers|events)\b/,
    summary: /^body \w+ \.metadata\.managedFields/,
    history: /ownerReferences"(,"value")?:\[.*("uid":"[^"]*").*\2/,
    reason: 'Kubernetes does not track an update across API versions if two ownerReferences have the same UID.',
  },
  {
    resource: /\/(validatingadmissionpolicies|services)\/status$|^v1\/namespaces\/(status|finalize)$/,
    summary: /^code (201|4\d\d|500) is 404: /,
    request: /^PUT |apply-patch/,
    reason: 'For a few kinds, Kubernetes lets a write to the status of a missing object create the object. Quorate returns 404.',
  },
  {
    resource: /\/(status|scale|resize|ephemeralcontainers|approval)$/,
    summary: /^code 404 is 400: /,
    detail: /Quorate: "metadata\.managedFields must be nil"$/,
    reason:
      'If an apply to a subresource has managedFields and its object is missing, each server reports a different one of the two errors.',
  },
  {
    resource: /^v1\/namespaces$/,
    summary: /^body (differs|missing) \.metadata\.finalizers(\[\])?$/,
    request: /^DELETE .*(propagationPolicy|orphanDependents)/,
    reason: 'When a deletion adds a finalizer to a Namespace, Kubernetes reorders the finalizers randomly.',
  },
  {
    resource: /^v1\/(bindings|pods\/binding)$/,
    summary: /^code 500 is (422|404): /,
    detail: /^Kubernetes: "\[?target\.(kind|name): /,
    reason: 'Kubernetes returns 500 for a Binding with an invalid target. Quorate returns 422.',
  },
  {
    resource: /./,
    summary: /^code 0 is 4\d\d: /,
    reason: 'A few invalid requests make kube-apiserver panic and close the connection. Quorate rejects them.',
  },
  {
    resource: /^v1\/serviceaccounts$/,
    summary: /^code 500 is \d+: map: .* does not contain declared merge key/,
    history: namelessSecret,
    reason: 'Kubernetes returns 500 for some strategic merge patches of a ServiceAccount that lists a secret without a name.',
  },
  {
    resource: /\/prioritylevelconfigurations$/,
    summary: /^cause missing FieldValue(Forbidden|Required) spec\.limited\.limitResponse\.(queuing|type)$/,
    request: /^(?!.*"Limited")/,
    reason: 'If spec.limited is forbidden for the type of a priority level, Kubernetes also reports some errors inside it.',
  },
  {
    resource: /\/statefulsets$/,
    summary: /^cause (missing|extra) \w+ spec\.template\.spec\.volumes\[\]\.(name|persistentVolumeClaim\.claimName)$/,
    history: /"volumeClaimTemplates":\[.*\},\{/,
    reason: 'Kubernetes validates the claim templates of a StatefulSet as volumes in a random order, so the index of an error varies.',
  },
  {
    resource: /\/(apiservices|flowschemas|customresourcedefinitions)\b/,
    summary: /^code (409 is \d+|\d+ is 409): /,
    detail: /the object has been modified/,
    request: /the current object, merged with (?!.*"resourceVersion")/,
    reason: "The API server's own controller can write the status of these kinds between a client's read and its update.",
  },
  {
    resource: /\/resourceslices$/,
    summary: /^body (missing|extra) \.metadata\.managedFields\.\[\](\.fieldsV1\.f:spec(\.f:(sharedCounters|devices))?)?$/,
    request: /^(?!.*apply-patch).*"(counters|capacity)":\{.*:\{\}/,
    reason: zeroQuantityReason,
  },
  {
    resource: withPodSpec,
    summary: /^body (missing|extra) \.metadata\.managedFields/,
    detail: /f:downwardAPI|f:projected/,
    request: /^(?!.*apply-patch).*"resourceFieldRef":\{(?![^}]*"divisor")/,
    reason: zeroQuantityReason,
  },
  {
    resource: /./,
    summary: /^body extra \./,
    request: /^DELETE (?=.*dryRun)(?=.*("Background"|"orphanDependents":false))/,
    history: /"(orphan|foregroundDeletion)"/,
    reason: "Kubernetes returns an empty object for a dry-run deletion whose propagation policy removes the object's last finalizer.",
  },
  {
    resource: /\/(customresourcedefinitions|resourceslices)\b/,
    summary: /^warning (missing|extra) unknown field/,
    detail: /\.(properties|patternProperties|definitions|capacity|attributes|counters|nodeAllocatableResources)\./,
    request: /strategic-merge-patch/,
    reason: 'For a strategic merge patch, Kubernetes omits map keys from the path of an unknown field.',
  },
  {
    resource: /^autoscaling\/v1\/horizontalpodautoscalers$/,
    summary: /^body differs \.metadata\.generation$/,
    request: /apply-patch/,
    history: /autoscaling\/v2\/.*"metrics"/,
    reason: 'In Quorate, even an apply in autoscaling/v1 that changes nothing moves the CPU metric to the end, as any update in v1 does.',
  },
  {
    resource: /\/apiservices\/status$/,
    summary: /^(code 422 is 200:|cause missing) FieldValueInvalid metadata\.deletionTimestamp$/,
    reason: 'Quorate ignores a deletionTimestamp in a status update of an APIService, as for similar kinds. Kubernetes rejects it.',
  },
  {
    resource: /^differential\.quorate\.dev\//,
    summary: /^body (missing|extra) \.metadata\.managedFields(\.\[\])?$/,
    request: /"managedFields":\[\{[^}]*"apiVersion":"(?!differential)/,
    reason:
      'Kubernetes does not track a write of a custom resource that sends managedFields of another group. Quorate drops those entries.',
  },
  {
    resource: /./,
    summary: /^cause (missing FieldValueForbidden .*\.metadata\.uID|extra FieldValueForbidden .*\.metadata\.uid)$/,
    reason: 'In the metadata of a claim template, Kubernetes misspells the forbidden field uid as uID.',
  },
  {
    resource: /^v1\/(configmaps|secrets)$/,
    summary: /^body (missing|extra) \.metadata\.managedFields/,
    history: /"(binaryData|data)":\{[^}]*:null/,
    request: /^PUT /,
    reason: 'Kubernetes distinguishes null from empty binary data when it assigns the owner of a key. Quorate does not.',
  },
  {
    resource: /^v1\/services\/proxy$/,
    summary: /^code 503 is 404: no endpoints available for service/,
    request: /\/missing\//,
    reason: 'Kubernetes returns 503 for a proxy request to a Service that does not exist. Quorate returns 404.',
  },
  {
    resource: /./,
    summary: /^code 400 is 422: /,
    detail: /field label|field selector|unable to parse requirement.*Quorate: "DeleteOptions/,
    request: /^DELETE .*Selector=.*("Unknown"|orphanDependents)/,
    reason: 'If both the selector and the options of a deletecollection are invalid, Kubernetes reports the former and Quorate the latter.',
  },
  {
    resource: /^v1\/nodes$/,
    summary: /^(cause missing|code 422 is 200:) FieldValue(Duplicate status\.addresses\[\]|Invalid metadata\.nodeSwapStatus\.capacity)$/,
    request: /^(PUT|PATCH) /,
    reason: 'Quorate lets a Node be updated although its stored status is invalid, because such an update cannot change the status.',
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^cause missing FieldValueInvalid spec\.(versions\[\]\.)?schema\.openAPIV3Schema$/,
    detail: /OpenAPIV3Schema '.*' is not supported$/,
    request: /"selectableFields":\[\{/,
    reason: 'If a version has selectableFields, Kubernetes reports an unsupported keyword of its schema a second time.',
  },
  {
    resource: /^v1\/nodes\b/,
    summary: /^body extra \.metadata\.managedFields\.\[\]\.fieldsV1\.f:status\.f:allocatable$/,
    request: /allocatable"(,"value")?:\{\}/,
    reason: "Both servers default a Node's empty allocatable to its capacity. Only in Quorate does the writer own that default.",
  },
  {
    resource: /./,
    summary: /^(cause missing|code 422 is 200:) FieldValueInvalid metadata\.generateName$/,
    history: /^(PUT|PATCH) \S*\/(status|finalize|resize|ephemeralcontainers)\b.*generateName/,
    reason: 'If a subresource has stored an invalid generateName, Kubernetes rejects later updates that keep it. Quorate accepts them.',
  },
  {
    resource: /^differential\.quorate\.dev\/v\d\/widgets$/,
    summary: /^code 500 is \d+: failed to prune fields/,
    detail: /missing metadata in converted object", Quorate: (?!"failed to prune)/,
    reason: 'Kubernetes returns 500 if an apply prunes all metadata from an object that a webhook must then convert. Quorate continues.',
  },
  {
    resource: /^v1\/pods$/,
    summary: /^code 500 is 4\d\d: invalid resource name/,
    request: /"runtimeClassName":"(\.\.?|[^"]*[/%][^"]*)"/,
    reason: 'Kubernetes returns 500 for a runtimeClassName that cannot be part of a URL. Quorate rejects it as a client error.',
  },
  {
    resource: /./,
    summary: /^body differs /,
    detail: /: Kubernetes: \[\], Quorate: null$/,
    request: /^(PUT|PATCH) .*\[\]/,
    history: /^DELETE /,
    reason:
      'If an update completes a deletion, Kubernetes returns an empty list as it was sent. Quorate returns null, as it would be stored.',
  },
  {
    resource: /\/(apiservices|flowschemas|customresourcedefinitions)\/status$/,
    summary: /^status differs \.(name|group|kind) of 422$/,
    detail: /"the server rejected our request/,
    request: /"path":"\/status\/conditions\//,
    reason: "Whether a JSON patch finds a condition depends on when the API server's own controller restores it.",
  },
  {
    resource: /./,
    summary: /^body \w+ \.(metadata\.(generation|managedFields)|spec\..*ports)|^warning missing .*duplicate port definition/,
    request: /apply-patch.*"ports":\[[^\]]*"protocol":null/,
    reason: 'Kubernetes adds an applied port whose protocol is null as a second port. Quorate deliberately merges it with the TCP port.',
  },
  {
    resource: /^v1\/(bindings|pods\/binding)$/,
    summary: /^code 201 is 422: FieldValue(Invalid|TooLong) metadata\.(labels|annotations)$/,
    reason:
      "Kubernetes copies a Binding's invalid labels and annotations to the pod. Quorate deliberately refuses to store an invalid pod.",
  },
]
