/** The known differences in behavior that all kinds share, and in the kinds that extend the API. */
import type { KnownDifference } from '../ledger.js'

const withServerStatus = /\/(apiservices|flowschemas|customresourcedefinitions)\b/
/** Matches a write that can change the parts of a status that the API server's own controller maintains. */
const resetsServerStatus = /^PUT \S*\/status\b|^PATCH \S*\/status\b.*(conditions|acceptedNames|"status":null|"\/status"|"\$patch")/

export const inMachinery: readonly KnownDifference[] = [
  {
    resource: /./,
    summary: /^code 500 is \d+: /,
    detail: /^Kubernetes: "(map: map\[|no elements in any of the given slices|unable to find api field)/,
    request: /strategic-merge-patch/,
    reason:
      'Kubernetes returns 500 for a strategic merge into a list with keyless items, an empty list or free-form JSON. Quorate merges it.',
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^status differs \.kind of 409$/,
    request: /^DELETE \S*\/customresourcedefinitions[? ].*"preconditions"/,
    reason:
      'A failed precondition names the kind in a deletecollection of CRDs, and the resource in a delete. Quorate always names the latter.',
  },
  {
    resource: /./,
    summary: /^new version of \w+ content is same version of (same|unknown) content$/,
    reason: 'If an update sets only empty or ignored fields, Kubernetes can store a new time in managedFields. Quorate writes nothing.',
  },
  {
    resource: /webhookconfigurations$/,
    summary: /^body differs \.metadata\.generation$/,
    history: /caBundle":""/,
    reason: 'Kubernetes counts an empty caBundle as a change from an omitted one, and increases the generation.',
  },
  {
    resource: /^differential\.quorate\.dev\/.*\/scale$/,
    summary: /^code 500 is \d+: failed to (convert|prune|create manager)/,
    request: /apply-patch/,
    reason: "Kubernetes returns 500 for most server-side applies to a custom resource's scale. Quorate returns 400 if the replicas change.",
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^body differs \.pages\[\]\.rows$/,
    detail: /Kubernetes: null, Quorate: \[\]$/,
    reason: 'The rows of an empty Table of CRDs are null in Kubernetes, and an empty list in Quorate.',
  },
  {
    resource: withServerStatus,
    summary: /^(cause \w+|code \d+ is \d+:) \w+ \.?status\.|^code \d+ is \d+: (the server rejected our request|Apply failed with)/,
    history: resetsServerStatus,
    reason: "The API server's own controller restores the status of these kinds, at a different time in each server.",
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
    resource: /./,
    summary: /^code 0 is 4\d\d: /,
    reason: 'A few invalid requests make kube-apiserver panic and close the connection. Quorate rejects them.',
  },
  {
    resource: withServerStatus,
    summary: /^code (409 is \d+|\d+ is 409): /,
    detail: /the object has been modified/,
    request: /the current object, merged with (?!.*"resourceVersion")/,
    reason: "The API server's own controller can write the status of these kinds between a client's read and its update.",
  },
  {
    resource: /./,
    summary: /^body /,
    request: /^DELETE (?=.*dryRun)(?=.*("Background"|"orphanDependents":false|\/events\/))/,
    history:
      /"(orphan|foregroundDeletion|Orphan|Foreground)"|"orphanDependents":true|^DELETE \S*\/(jobs|replicationcontrollers)\b(?!.*dryRun)/,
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
    resource: /./,
    summary: /^code 400 is 422: /,
    detail: /field label|field selector|unable to parse requirement.*Quorate: "DeleteOptions/,
    request: /^DELETE .*Selector=.*("Unknown"|orphanDependents)/,
    reason: 'If both the selector and the options of a deletecollection are invalid, Kubernetes reports the former and Quorate the latter.',
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^cause missing FieldValueInvalid spec\.(versions\[\]\.)?schema\.openAPIV3Schema$/,
    detail: /OpenAPIV3Schema '.*' is not supported$/,
    history: /"selectableFields":\[\{/,
    reason: 'If a version has selectableFields, Kubernetes reports an unsupported keyword of its schema a second time.',
  },
  {
    resource: /./,
    summary: /^(cause missing|code 422 is 200:) FieldValueInvalid metadata\.generateName$/,
    history: /^(PUT|PATCH) \S*\/(status|finalize|resize|ephemeralcontainers|approval)\b.*generateName/,
    reason: 'If a subresource has stored an invalid generateName, Kubernetes rejects later updates that keep it. Quorate accepts them.',
  },
  {
    resource: /^differential\.quorate\.dev\/v\d\/widgets$/,
    summary: /^code 500 is \d+: failed to prune fields/,
    detail: /missing metadata in converted object", Quorate: (?!"failed to prune)/,
    reason: 'Kubernetes returns 500 if an apply prunes all metadata from an object that a webhook must then convert. Quorate continues.',
  },
  {
    resource: /./,
    summary: /^body (differs|missing) /,
    detail: /: Kubernetes: (\[\]|\{\}|""|null), Quorate: (null|nothing)$/,
    request: /^(PUT|PATCH) .*(\[\]|\{\}|""|null)/,
    history: /^DELETE /,
    reason:
      'If an update completes a deletion, Kubernetes returns an empty value as it was sent. Quorate returns it as it would be stored.',
  },
  {
    resource: withServerStatus,
    summary: /^status differs \.(name|group|kind) of 422$/,
    detail: /"the server rejected our request/,
    request: /"path":"\/status\/conditions\//,
    reason: "Whether a JSON patch finds a condition depends on when the API server's own controller restores it.",
  },
  {
    resource: withServerStatus,
    summary: /^body differs \.events$/,
    request: /^GET (?!.*sendInitialEvents)/,
    history: /^(PUT|PATCH) /,
    reason: "A watch can see the API server's own controller write the status of these kinds after an update.",
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^(cause \w+|code \d+ is \d+:) FieldValueInvalid spec\.(scope|names\.kind|conversion\.webhookClientConfig\.caBundle)$/,
    history: resetsServerStatus,
    reason: 'These fields have stricter rules once a CRD is established, and each server restores that condition at a different time.',
  },
  {
    resource: withServerStatus,
    summary: /^warning \w+ unknown field/,
    detail: /"status\.conditions\[\d+\]/,
    history: resetsServerStatus,
    reason: "The index of a condition depends on when the API server's own controller restores the others.",
  },
  {
    resource: withServerStatus,
    summary: /^body (missing|extra) \.metadata\.managedFields\.\[\]\.time$/,
    request: /apply-patch.*"status":/,
    history: resetsServerStatus,
    reason:
      "An apply gets a time only if it changes the object, which depends on when the API server's own controller restores the status.",
  },
  {
    resource: /\/customresourcedefinitions$/,
    summary: /^code \d+ is 422: |^cause \w+ \w+ spec\.(versions\[\]\.)?(validation|schema|selectableFields)\b/,
    request: /"\/spec\/versions\/\d[^"]*\/dependencies","value":\{\}|^(?=.*"dependencies":\{\})(.*"openAPIV3Schema"){2}/,
    reason: 'If the schemas of all versions differ only in empty dependencies, Kubernetes uses the first for all. Quorate checks each.',
  },
  {
    resource: /./,
    summary: /^body missing \.metadata\.managedFields\.\[\]\.time$/,
    request: /apply-patch.*"selfLink":"[^"]/,
    reason: 'Kubernetes gives an apply a time for a selfLink that it then does not store. Quorate writes nothing.',
  },
  {
    resource: /./,
    summary: /^body (extra|differs) /,
    detail: /Quorate: \[/,
    request: /apply-patch.*[[,]\{\}[,\]]/,
    reason: 'Kubernetes prunes a list item that a manager applies as {} for the second time. Quorate keeps it.',
  },
  {
    resource: /./,
    summary: /^cause (missing|extra) FieldManagerConflict /,
    detail: /^FieldManagerConflict \S*=-?(\d(\.\d+)?e\+\d+|\d{7,})[,\]]/,
    reason: 'In the path of a conflict, Kubernetes prints a list key of a million or more with an exponent. Quorate prints its digits.',
  },
]
