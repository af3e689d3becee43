import type { Descriptions } from './description.js'
import { condition } from './shared.js'

export const quantity = (): Descriptions => ({
  Quantity: ['A number with an optional decimal or binary suffix, such as 500m (0.5), 3k (3000) or 2Gi (2 x 1024^3).'],
})

export const intOrString = (): Descriptions => ({ IntOrString: ['An integer, or a string such as "25%" or a port name.'] })

export const rawExtension = (): Descriptions => ({ RawExtension: ['An embedded object of any kind.'] })

export const meta = (): Descriptions => ({
  Time: ['An RFC 3339 timestamp with a precision of one second, such as 2026-01-31T12:00:00Z.'],
  MicroTime: ['An RFC 3339 timestamp with a precision of one microsecond, such as 2026-01-31T12:00:00.000000Z.'],
  FieldsV1: [
    'A set of fields, encoded as a tree. In its keys, f:NAME is a field, k:{...} is a list item identified by its keys, v:VALUE is a list item identified by its value, and "." is the enclosing field itself.',
  ],
  ObjectMeta: [
    'Metadata that every stored object has.',
    {
      name: 'Name of the object. Must be unique among objects of the same resource type in the namespace, or in the cluster for cluster-scoped resources. Immutable.',
      generateName: 'Prefix from which the API server generates a unique name by adding a random suffix. Used only if name is unset.',
      namespace: 'Namespace that contains the object. Empty for cluster-scoped objects. Immutable.',
      selfLink: 'Deprecated. The API server does not set this field.',
      uid: 'Unique ID of the object, which distinguishes it from earlier objects with the same name. Set by the API server.',
      resourceVersion:
        'Version of the stored object, which changes with every write. Send it back unchanged in an update, and the update fails with a conflict if another client has modified the object. Set by the API server.',
      generation: 'Counter that increases when the desired state of the object changes. Set by the API server.',
      // The conformance tests look for the first four words.
      creationTimestamp: 'CreationTimestamp is a timestamp that records when the object was created. Set by the API server.',
      deletionTimestamp:
        'Time when the grace period for deleting the object ends. The API server sets it when deletion is requested. The object remains until all its finalizers are removed.',
      deletionGracePeriodSeconds:
        'Grace period for deleting the object, in seconds. The API server sets it together with deletionTimestamp.',
      labels: 'Key-value pairs that identify the object, such as app: web. Label selectors match on them.',
      annotations: 'Key-value pairs that hold arbitrary information for tools and people. Selectors cannot match on them.',
      ownerReferences: 'Objects that own this object. The garbage collector deletes this object after all its owners are deleted.',
      finalizers:
        'Names of cleanup tasks that block deletion of the object. Each controller removes its finalizer when it finishes, and deletion completes when the list is empty.',
      managedFields: 'Record of the fields that each field manager owns. The API server maintains it for server-side apply.',
    },
  ],
  ListMeta: [
    'Metadata of a list of objects.',
    {
      selfLink: 'Deprecated. The API server does not set this field.',
      resourceVersion: 'Resource version at which the list was read. Start a watch from it to receive all later changes.',
      continue:
        'Token for the next page of a paginated list. Pass it as the continue parameter of the next request. Empty on the last page.',
      remainingItemCount: 'Estimated number of objects on the remaining pages of a paginated list.',
      shardInfo: 'Shard that the list covers. Set only if the request used a shard selector.',
    },
  ],
  ShardInfo: ['The subset of a collection that a sharded list covers.', { selector: 'Shard selector that the request specified.' }],
  OwnerReference: [
    'A reference to the owner of an object. The owner must be cluster-scoped or in the same namespace as the object.',
    {
      apiVersion: 'API group and version of the owner.',
      kind: 'Kind of the owner.',
      name: 'Name of the owner.',
      uid: 'UID of the owner.',
      controller: 'Whether the owner is the controller that manages this object. An object can have only one controller.',
      blockOwnerDeletion: 'Whether foreground deletion of the owner waits until this object is deleted. Defaults to false.',
    },
  ],
  ManagedFieldsEntry: [
    'The fields of an object that one field manager owns.',
    {
      manager: 'Name of the field manager, such as kubectl.',
      operation: 'Type of request that set the fields: Apply for server-side apply, or Update for any other write.',
      apiVersion: 'API group and version that the field paths refer to.',
      time: 'Time when the field manager last changed its fields.',
      fieldsType: 'Format of the field set. Always FieldsV1.',
      fieldsV1: 'Fields that the field manager owns, encoded as a tree.',
      subresource: 'Subresource through which the fields were set, such as status. Empty for the main resource.',
    },
  ],
  LabelSelector: [
    'Selects objects by their labels. An object must meet all requirements. An empty selector matches every object, and an omitted selector usually matches none.',
    {
      matchLabels: 'Labels that an object must have, with exactly these values.',
      matchExpressions: 'Set-based label requirements. An object must meet all of them.',
    },
  ],
  LabelSelectorRequirement: [
    'A requirement on one label of an object.',
    {
      key: 'Key of the label to test.',
      operator: 'Test to apply to the label: In, NotIn, Exists or DoesNotExist.',
      values: 'Values to compare the label with. Required for In and NotIn. Must be empty for Exists and DoesNotExist.',
    },
  ],
  FieldSelectorRequirement: [
    'A requirement on one field of an object.',
    {
      key: 'Path of the field to test.',
      operator: 'Test to apply to the field: In, NotIn, Exists or DoesNotExist.',
      values: 'Values to compare the field with. Required for In and NotIn. Must be empty for Exists and DoesNotExist.',
    },
  ],
  Condition: [
    'A status condition of an object.',
    { ...condition, observedGeneration: 'The metadata.generation that this condition reflects.' },
  ],
  DeleteOptions: [
    'Options for a delete request.',
    {
      gracePeriodSeconds:
        'Seconds that the object has to terminate gracefully. 0 deletes it immediately. The default depends on the object.',
      preconditions: 'Values that the object must have to be deleted. If they do not match, the request fails with 409 Conflict.',
      orphanDependents: 'Whether to keep the dependents of the object. Deprecated: use propagationPolicy.',
      propagationPolicy:
        'How the garbage collector handles dependents. Background deletes them after the object, Foreground deletes them before the object, and Orphan keeps them.',
      dryRun: 'Set to All to validate the request without deleting anything.',
      ignoreStoreReadErrorWithClusterBreakingPotential:
        'Whether to force the deletion of an object that cannot be read from storage. This skips finalizers and preconditions, and can break workloads that depend on the object.',
    },
  ],
  Preconditions: [
    'Values that an object must have for a request to proceed.',
    { uid: 'UID that the object must have.', resourceVersion: 'Resource version that the object must have.' },
  ],
  Status: [
    'The result of a request that failed or that has no object to return.',
    {
      status: 'Outcome of the request: Success or Failure.',
      message: 'Human-readable description of the outcome.',
      reason: 'Machine-readable reason for the failure, such as NotFound.',
      details: 'Additional information about the outcome, such as the affected object and the invalid fields.',
      code: 'HTTP status code of the response.',
    },
  ],
  StatusDetails: [
    'Additional information about the outcome of a request.',
    {
      name: 'Name of the affected object.',
      group: 'API group of the affected object.',
      kind: 'Kind or resource name of the affected object.',
      uid: 'UID of the affected object.',
      causes: 'Individual problems that caused the failure.',
      retryAfterSeconds: 'Seconds that the client should wait before it retries the request.',
    },
  ],
  StatusCause: [
    'One problem that caused a request to fail.',
    {
      reason: 'Machine-readable type of the problem, such as FieldValueRequired.',
      message: 'Human-readable description of the problem.',
      field: 'Path of the field that has the problem, such as spec.containers[0].name.',
    },
  ],
  GroupResource: [
    'A resource, without its version.',
    { group: 'API group of the resource. Empty for the core group.', resource: 'Plural name of the resource, such as secrets.' },
  ],
})
