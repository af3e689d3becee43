import type { Descriptions } from '../description.js'
import { condition } from '../shared.js'

const immutable =
  'If true, the data cannot be changed, so kubelets do not need to watch it for updates. You cannot set this field back to false.'

export const others = (): Descriptions => ({
  Namespace: [
    'A scope for the names of objects. Most objects belong to a namespace. Deleting a namespace deletes all objects in it.',
    {
      spec: 'Finalizers that control the deletion of the namespace.',
      status: 'Observed state of the namespace, including whether it is being deleted.',
    },
  ],
  NamespaceSpec: [
    'The desired state of a namespace.',
    { finalizers: 'Names of cleanup tasks that must finish before the namespace is removed.' },
  ],
  NamespaceStatus: [
    'The observed state of a namespace.',
    {
      phase: 'Phase of the namespace: Active, or Terminating while it is being deleted.',
      conditions: 'Conditions that report why the deletion of the namespace has not finished.',
    },
  ],
  NamespaceCondition: ['A status condition of a namespace, such as NamespaceContentRemaining.', condition],
  ConfigMap: [
    'Non-confidential configuration that pods can read as environment variables or files. The data is limited to 1 MiB.',
    {
      immutable,
      data: 'Configuration values, as UTF-8 strings. Keys can contain letters, digits, "-", "_" and ".".',
      binaryData: 'Binary configuration values, encoded in base64. A key cannot appear in both data and binaryData.',
    },
  ],
  Secret: [
    'Confidential data, such as passwords, tokens and keys. The data is limited to 1 MiB.',
    {
      immutable,
      data: 'Secret values by key, encoded in base64.',
      stringData:
        'Secret values by key, as plain strings. This field is write-only: the API server merges it into data and never returns it.',
      type: 'Type of the Secret, such as kubernetes.io/tls. Some types require specific keys. Defaults to Opaque, and cannot be changed.',
    },
  ],
  ServiceAccount: [
    'An identity that processes in pods use to authenticate to the API server and other services.',
    {
      secrets:
        'Secrets that pods with this ServiceAccount can use. Enforced only if the deprecated kubernetes.io/enforce-mountable-secrets annotation is "true".',
      imagePullSecrets:
        'Secrets with registry credentials. They are added to pods that use this ServiceAccount and have no imagePullSecrets of their own.',
      automountServiceAccountToken:
        'Whether to mount a token in pods that use this ServiceAccount. A pod can override this setting. Defaults to true.',
    },
  ],
  Event: [
    'A report of something that happened to an object. By default, Events are deleted after one hour.',
    {
      involvedObject: 'Object that the event is about.',
      reason: 'Machine-readable reason for the event, in CamelCase.',
      message: 'Human-readable description of the event.',
      source: 'Component that reported the event.',
      firstTimestamp: 'Time when the event first occurred.',
      lastTimestamp: 'Time when the event last occurred.',
      count: 'Number of times that the event has occurred.',
      type: 'Severity of the event: Normal or Warning.',
      eventTime: 'Time when the event first occurred, with microsecond precision.',
      series: 'Count and latest time of a recurring event. Unset if the event occurred only once.',
      action: 'Action that the reporting controller took or failed to take.',
      related: 'Optional second object that is involved in the event.',
      reportingComponent: 'Name of the controller that reported the event, such as kubernetes.io/kubelet.',
      reportingInstance: 'ID of the controller instance that reported the event.',
    },
  ],
  EventSeries: [
    'A summary of an event that occurs repeatedly.',
    { count: 'Number of times that the event has occurred.', lastObservedTime: 'Time when the event last occurred.' },
  ],
  EventSource: [
    'The component that reported an event.',
    { component: 'Name of the component that reported the event.', host: 'Name of the node on which the component runs.' },
  ],
  ReplicationController: [
    'Keeps a specified number of identical pods running. This is a legacy API: use a Deployment instead.',
    {
      spec: 'Desired number of pods, and the template to create them from.',
      status: 'Observed replica counts and conditions of the ReplicationController.',
    },
  ],
  ReplicationControllerSpec: [
    'The desired state of a ReplicationController.',
    {
      replicas: 'Desired number of pods. Defaults to 1.',
      minReadySeconds: 'Seconds that a new pod must stay ready before it counts as available. Defaults to 0.',
      selector: 'Labels of the pods that the ReplicationController manages. Defaults to the labels of the template.',
      template: 'Template from which the ReplicationController creates pods when there are too few.',
    },
  ],
  ReplicationControllerStatus: [
    'The observed state of a ReplicationController.',
    {
      replicas: 'Number of pods that the ReplicationController currently has.',
      fullyLabeledReplicas: 'Number of pods that have all the labels of the pod template.',
      readyReplicas: 'Number of pods that are ready.',
      availableReplicas: 'Number of pods that have been ready for at least minReadySeconds.',
      observedGeneration: 'The metadata.generation that this status reflects.',
      conditions: 'Conditions of the ReplicationController. ReplicaFailure reports that pods could not be created or deleted.',
    },
  ],
  ReplicationControllerCondition: ['A status condition of a ReplicationController, such as ReplicaFailure.', condition],
  LimitRange: [
    'Sets default, minimum and maximum resources for each container, pod or PersistentVolumeClaim in a namespace.',
    { spec: 'Resource defaults and constraints to enforce.' },
  ],
  LimitRangeSpec: [
    'The resource defaults and constraints of a LimitRange.',
    { limits: 'Defaults and constraints, with one entry for each type of object.' },
  ],
  LimitRangeItem: [
    'The resource defaults and constraints for one type of object.',
    {
      type: 'Type of object that the entry applies to: Container, Pod or PersistentVolumeClaim.',
      max: 'Maximum amount of each resource that one object can specify.',
      min: 'Minimum amount of each resource that one object must request.',
      default: 'Default limits for containers that do not set their own.',
      defaultRequest: 'Default requests for containers that do not set their own.',
      maxLimitRequestRatio: 'Maximum ratio of limit to request for each resource.',
    },
  ],
  ResourceQuota: [
    'Limits the total resource usage and the number of objects in a namespace.',
    { spec: 'Limits to enforce in the namespace.', status: 'Enforced limits and current usage in the namespace.' },
  ],
  ResourceQuotaSpec: [
    'The limits that a ResourceQuota enforces.',
    {
      hard: 'Maximum total for each resource, such as requests.cpu, limits.memory, pods or count/deployments.apps.',
      scopes:
        'Scopes that restrict the quota to certain pods or PersistentVolumeClaims, such as BestEffort. An object must match all scopes to be counted.',
      scopeSelector: 'Restricts the quota like scopes, but supports operators and values, for example to select specific PriorityClasses.',
    },
  ],
  ResourceQuotaStatus: [
    'The enforced limits and current usage of a ResourceQuota.',
    { hard: 'Limit that is currently enforced for each resource.', used: 'Current total usage of each resource in the namespace.' },
  ],
  ScopeSelector: [
    'Selects the objects that a ResourceQuota counts.',
    { matchExpressions: 'Scope requirements. An object must meet all of them to be counted.' },
  ],
  ScopedResourceSelectorRequirement: [
    'A requirement on one quota scope.',
    {
      scopeName: 'Name of the scope to test, such as PriorityClass.',
      operator: 'Test to apply to the scope: In, NotIn, Exists or DoesNotExist.',
      values: 'Values to compare with. Required for In and NotIn. Must be empty for Exists and DoesNotExist.',
    },
  ],
  ComponentStatus: [
    "The health of a control plane component. Deprecated: query the component's /livez and /readyz endpoints instead.",
    { conditions: "Results of the component's health check." },
  ],
  ComponentCondition: [
    'The result of a health check of a control plane component.',
    {
      type: 'Name of the condition. Always Healthy.',
      status: 'Whether the component is healthy: True, False or Unknown.',
      message: 'Response of the component to the health check.',
      error: 'Error from the health check, if it failed.',
    },
  ],
  ObjectReference: [
    'A reference to an object of any kind, in any namespace.',
    {
      apiVersion: 'API group and version of the referenced object.',
      kind: 'Kind of the referenced object.',
      namespace: 'Namespace of the referenced object.',
      name: 'Name of the referenced object.',
      uid: 'UID of the referenced object, which distinguishes it from other objects that have had the same name.',
      resourceVersion: 'Resource version of the referenced object, if the reference is to a specific version.',
      fieldPath: 'Part of the object that the reference points to, such as spec.containers{web}.',
    },
  ],
  LocalObjectReference: ['A reference to an object in the same namespace.', { name: 'Name of the referenced object.' }],
  SecretReference: ['A reference to a Secret in any namespace.', { name: 'Name of the Secret.', namespace: 'Namespace of the Secret.' }],
  TypedLocalObjectReference: [
    'A reference to an object of a given kind in the same namespace.',
    {
      apiGroup: 'API group of the referenced object. Omit it for the core group.',
      kind: 'Kind of the referenced object.',
      name: 'Name of the referenced object.',
    },
  ],
  TypedObjectReference: [
    'A reference to an object of a given kind, optionally in another namespace.',
    {
      apiGroup: 'API group of the referenced object. Omit it for the core group.',
      kind: 'Kind of the referenced object.',
      name: 'Name of the referenced object.',
      namespace: 'Namespace of the referenced object. Defaults to the namespace of the referring object.',
    },
  ],
})
