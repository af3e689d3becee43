/** The known differences in the kinds that are neither workloads nor extensions of the API. */
import type { KnownDifference } from '../ledger.js'
import { describeStep } from '../step.js'

const namelessSecret = /"secrets":\[(\{[^{}]*\},)*\{(?![^{}]*"name":"[^"])[^{}]*\}|"path":"\/secrets\b/

export const inOtherKinds: readonly KnownDifference[] = [
  {
    resource: /\/podcertificaterequests\/status$/,
    summary: /^cause missing \w+ status\.conditions\[\]/,
    request: /"deletion(GracePeriodSeconds|Timestamp)":/,
    reason: 'Both servers stop at an error in the metadata, but the generated rules of Kubernetes still report invalid conditions.',
  },
  {
    resource: /^v1\/persistentvolumes$/,
    summary: /^cause extra FieldValueInvalid nodeAffinity$/,
    detail: /"key":""/,
    reason: "Both servers reject an empty key in a volume's node affinity. Kubernetes does not also count it as a change.",
  },
  {
    resource: /^v1\/services$/,
    summary: /^code 200 is 422: FieldValueInvalid spec\.ports\[\]\.nodePort$/,
    history: /"ExternalName".*"nodePort"|"nodePort".*"ExternalName"/,
    reason:
      'If an ExternalName Service with a nodePort changes its type, Kubernetes neither checks nor allocates the port. Quorate does both.',
  },
  {
    resource: /^v1\/(configmaps|secrets)$/,
    summary: /^(cause missing|code 422 is 200:) FieldValueForbidden (binaryData|data)$/,
    request: /"(binaryData|data)":\{[^}]*:null/,
    reason: 'Kubernetes counts null as a change from empty binary data in an immutable object. Quorate does not.',
  },
  {
    resource: /^v1\/services$/,
    summary: /^code 500 is 422: (duplicate nodePort|.*failed to allocate requested HealthCheck NodePort)/,
    reason:
      'Kubernetes returns 500 for an update that repeats a nodePort, and for an unavailable healthCheckNodePort. Quorate returns 422.',
  },
  {
    resource: /^v1\/services\b/,
    summary: /^body \w+ .*(managedFields|internalTrafficPolicy)|^code (409 is \d+|\d+ is 409): |^cause \w+ FieldManagerConflict/,
    history: /"ExternalName"/,
    when: (step, { detail }) => (detail + describeStep(step)).includes('internalTrafficPolicy'),
    reason: 'Kubernetes stores the internalTrafficPolicy of an ExternalName Service and hides it from most responses. Quorate drops it.',
  },
  {
    resource: /\/(endpointslices|resourceslices)$/,
    summary: /^(body differs \.metadata\.generation|new version of new content is same version of same content)$/,
    request: /deprecatedTopology|partitionTypeAttribute|compatibilityGroups|nodeAllocatableResources|consumptionPolicy|valueFrom/,
    reason: 'Kubernetes increases the generation for a field that it then drops, because the field is read-only or its feature is off.',
  },
  {
    resource: /\/resourceclaim(template)?s\b/,
    summary:
      /^(cause missing|code 422 is 403:) FieldValueForbidden (spec\.devices\.requests|status\.allocation\.devices\.results)\[\]\.adminAccess$/,
    detail: /requires the `resource\.kubernetes\.io\/admin-access: true` label|Quorate: ".* is invalid/,
    reason: 'Quorate checks the namespace label for adminAccess only if the claim has no other errors.',
  },
  {
    resource: /\/resourceclaim(template)?s$/,
    summary: /^cause missing \w+ (spec\.)+devices\.requests\[\]\.(exactly|firstAvailable\[\])/,
    request: /"exactly":.*"firstAvailable":|"firstAvailable":.*"exactly":|"path":"[^"]*\/(exactly|firstAvailable)"/,
    reason: 'If a device request has both exactly and firstAvailable, Kubernetes also reports some errors inside them.',
  },
  {
    resource: /^v1\/serviceaccounts$/,
    summary:
      /^body \w+ \.metadata\.managedFields|^status \w+ \.reason of 500$|^cause extra {2}$|^code 500 is \d+: failed to create (manager|typed live)/,
    history: namelessSecret,
    reason: 'Kubernetes stops tracking the fields of a ServiceAccount that lists a secret without a name. Quorate tracks the other fields.',
  },
  {
    resource: /\/(flowschemas|prioritylevelconfigurations)\b/,
    summary: /^body \w+ \.metadata\.managedFields|^code 500 is \d+: failed to create (manager|typed live)/,
    history: /conditions":\[(\{[^{}]*\},)*\{(?![^{}]*"type":"[^"])[^{}]*\}/,
    reason: 'Kubernetes does not track the fields of a flow control object that has a condition without a type. Quorate tracks the others.',
  },
  {
    resource: /^v1\/namespaces$/,
    summary: /^body (differs|missing) \.metadata\.finalizers(\[\])?$/,
    request: /^DELETE .*(propagationPolicy|orphanDependents)/,
    reason: 'When a deletion adds a finalizer to a Namespace, Kubernetes reorders the finalizers randomly.',
  },
  {
    resource: /^v1\/serviceaccounts$/,
    summary: /^code 500 is \d+: map: map\[/,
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
    resource: /\/resourceslices$/,
    summary: /^body (missing|extra) \.metadata\.managedFields\.\[\](\.fieldsV1\.f:spec(\.f:(sharedCounters|devices))?)?$/,
    request: /^(?!.*apply-patch).*"(counters|capacity)":\{.*:\{\}/,
    reason: 'In an atomic list, Kubernetes counts an omitted quantity as a change from a stored zero, so its writer takes the list.',
  },
  {
    resource: /^v1\/(configmaps|secrets)$/,
    summary: /^body (missing|extra) \.metadata\.managedFields/,
    detail: /f:(binaryData|data)/,
    history: /"(binaryData|data)":\{[^}]*:null/,
    request: /^PUT |json-patch|"\$patch":"replace"/,
    reason: 'Kubernetes distinguishes null from empty binary data when it assigns the owner of a key. Quorate does not.',
  },
  {
    resource: /^v1\/services\/proxy$/,
    summary: /^code 503 is 404: no endpoints available for service/,
    request: /\/missing\//,
    reason: 'Kubernetes returns 503 for a proxy request to a Service that does not exist. Quorate returns 404.',
  },
  {
    resource: /^v1\/nodes$/,
    summary: /^(cause missing|code 422 is 200:) FieldValue(Duplicate status\.addresses\[\]|Invalid metadata\.nodeSwapStatus\.capacity)$/,
    request: /^(PUT|PATCH) /,
    reason: 'Quorate lets a Node be updated although its stored status is invalid, because such an update cannot change the status.',
  },
  {
    resource: /^v1\/nodes\b/,
    summary: /^body extra \.metadata\.managedFields\.\[\]\.fieldsV1\.f:status\.f:allocatable$/,
    request: /allocatable":\{\}/,
    reason: "Both servers default a Node's empty allocatable to its capacity. Only in Quorate does the writer own that default.",
  },
  {
    resource: /\/certificatesigningrequests\/status$/,
    summary: /^cause extra \w+ status\.conditions\[\]/,
    request: /^(?!.*"certificate":).*apply-patch.*"conditions":/,
    history: /apply-patch.*"status":\{"certificate":/,
    reason: 'Both servers reject an apply that omits the certificate of an earlier one. Only Quorate also reports its invalid conditions.',
  },
  {
    resource: /\/certificatesigningrequests\/(status|approval)$/,
    summary: /^body extra \.status\.(conditions|certificate)$|^(cause extra|code 200 is 422:) \w+ status\.(conditions|certificate)/,
    request: /apply-patch.*"(conditions|certificate)":/,
    history: /apply-patch.*"status":(\{\}|null)/,
    reason:
      'After an apply of an empty status, Kubernetes prunes the fields of the next apply that its manager cannot own. Quorate keeps them.',
  },
  {
    resource: /\/resourceslices$/,
    summary: /^cause missing /,
    detail: /^\w+ \S*\[[^\]]{101,}\]/,
    reason:
      'Both servers shorten a very long key in the path of an error. Kubernetes reports some of those errors again with the whole key.',
  },
]
