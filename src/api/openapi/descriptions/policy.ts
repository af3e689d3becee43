/** Describes the policy, flowcontrol, scheduling, node, coordination and events API groups. */
import type { Descriptions } from './description.js'
import { condition } from './shared.js'

export const policy = (): Descriptions => ({
  PodDisruptionBudget: [
    'Limits how many pods of an application can be down because of voluntary disruptions, such as draining a node.',
    {
      spec: 'Pods that the budget protects, and how many of them must stay available.',
      status: 'Observed state of the budget, including how many evictions it currently allows.',
    },
  ],
  PodDisruptionBudgetSpec: [
    'The desired behavior of a PodDisruptionBudget. Set either minAvailable or maxUnavailable.',
    {
      minAvailable: 'Minimum number of pods that must stay available after an eviction, as a count or a percentage.',
      selector: 'Label selector for the pods that the budget protects. Set it to {} to select every pod in the same namespace.',
      maxUnavailable:
        'Limit on unavailable pods that an eviction must not exceed, as a count or a percentage. The pods must belong to a scalable workload.',
      unhealthyPodEvictionPolicy:
        'When running pods that are not ready can be evicted. IfHealthyBudget (default) allows it only while the application has enough healthy pods. AlwaysAllow allows it regardless of the budget.',
    },
  ],
  PodDisruptionBudgetStatus: [
    'The observed state of a PodDisruptionBudget.',
    {
      observedGeneration: 'The metadata.generation that this status reflects.',
      disruptedPods:
        'Pods whose eviction was approved but whose deletion the controller has not seen yet. Maps each pod name to the time of the approval.',
      disruptionsAllowed: 'Number of pods that can currently be evicted.',
      currentHealthy: 'Number of selected pods that are ready.',
      desiredHealthy: 'Minimum number of selected pods that must be ready.',
      expectedPods: 'Total number of pods that the budget expects to exist.',
      conditions: 'Conditions of the budget. DisruptionAllowed reports whether a pod can be evicted, and the reason.',
    },
  ],
  Eviction: [
    "A request to evict a pod, which is sent to the pod's eviction subresource. The API server rejects it if it would violate a PodDisruptionBudget.",
    { deleteOptions: 'Options for deleting the pod, such as its grace period.' },
  ],
})

const shares =
  "Share of the API server's total concurrency that this priority level gets, relative to the shares of all levels. Defaults to 30 for a Limited level and 0 for an Exempt level."
const lendable = "Percentage of this priority level's nominal concurrency that other levels can borrow, from 0 to 100. Defaults to 0."

export const flowControl = (): Descriptions => ({
  FlowSchema: [
    'Assigns matching API requests to a priority level for API Priority and Fairness.',
    {
      spec: 'Requests that the FlowSchema matches, and their priority level.',
      status: 'Observed state of the FlowSchema, including whether its priority level exists.',
    },
  ],
  FlowSchemaSpec: [
    'The desired behavior of a FlowSchema.',
    {
      priorityLevelConfiguration: 'Priority level that matching requests are assigned to.',
      matchingPrecedence:
        'Precedence of the FlowSchema, from 1 to 10000. If several FlowSchemas match a request, the one with the lowest value applies. Defaults to 1000.',
      distinguisherMethod:
        'How matching requests are divided into flows, so that one flow cannot starve the others. If unset, all matching requests form one flow.',
      rules: 'Rules that select requests. A request must match at least one rule.',
    },
  ],
  FlowSchemaStatus: [
    'The observed state of a FlowSchema.',
    { conditions: 'Conditions of the FlowSchema. Dangling is True if its priority level does not exist.' },
  ],
  FlowSchemaCondition: ['A status condition of a FlowSchema, such as Dangling.', condition],
  FlowDistinguisherMethod: [
    'A method for dividing requests into flows.',
    { type: 'Request attribute that identifies a flow: ByUser or ByNamespace.' },
  ],
  PolicyRulesWithSubjects: [
    'Matches requests by their sender and their target. A request must match one subject, and one resource rule or non-resource rule.',
    {
      subjects: 'Users, groups and ServiceAccounts to match. A request must come from at least one of them.',
      resourceRules: 'Rules that match requests for API resources.',
      nonResourceRules: 'Rules that match requests for non-resource URLs.',
    },
  ],
  Subject: [
    'A user, group or ServiceAccount whose requests match a rule.',
    {
      kind: 'Kind of the subject: User, Group or ServiceAccount. Also set the field of the same name.',
      user: 'User to match if kind is User.',
      group: 'Group to match if kind is Group.',
      serviceAccount: 'ServiceAccount to match if kind is ServiceAccount.',
    },
  ],
  UserSubject: ['Matches requests by username.', { name: 'Username to match. "*" matches all users.' }],
  GroupSubject: ['Matches requests by user group.', { name: 'Group name to match. "*" matches all groups.' }],
  ServiceAccountSubject: [
    'Matches requests by ServiceAccount.',
    {
      namespace: 'Namespace of the ServiceAccount.',
      name: 'Name of the ServiceAccount. "*" matches all ServiceAccounts in the namespace.',
    },
  ],
  ResourcePolicyRule: [
    'Matches requests for API resources. A request must match verbs, apiGroups and resources, and either namespaces or clusterScope.',
    {
      verbs: 'API verbs to match. "*" matches all verbs.',
      apiGroups: 'API groups to match. "*" matches all groups.',
      resources: 'Resources to match, such as pods or nodes/status. "*" matches all resources.',
      clusterScope: 'Whether to match requests that have no namespace, such as requests for cluster-scoped resources.',
      namespaces: 'Namespaces to match. "*" matches any namespace, but not requests that have no namespace.',
    },
  ],
  NonResourcePolicyRule: [
    'Matches requests for non-resource URLs.',
    {
      verbs: 'HTTP methods to match, in lowercase. "*" matches all methods.',
      nonResourceURLs: 'URL paths to match, such as /healthz or /healthz/*. "*" matches all paths.',
    },
  ],
  PriorityLevelConfigurationReference: ['A reference to a priority level.', { name: 'Name of the PriorityLevelConfiguration.' }],
  PriorityLevelConfiguration: [
    'A priority level for API Priority and Fairness. It controls how many of its requests the API server handles concurrently.',
    { spec: 'Concurrency limits and queuing behavior of the priority level.', status: 'Observed state of the priority level.' },
  ],
  PriorityLevelConfigurationSpec: [
    'The desired behavior of a priority level.',
    {
      type: 'Type of the priority level. Limited requests are subject to a concurrency limit. Exempt requests always run immediately.',
      limited: 'Concurrency limit and queuing settings. Required if type is Limited.',
      exempt: 'Concurrency that an exempt level reserves and lends. Allowed only if type is Exempt.',
    },
  ],
  LimitedPriorityLevelConfiguration: [
    'The settings of a priority level that has a concurrency limit.',
    {
      nominalConcurrencyShares: shares,
      limitResponse: 'How to handle requests that exceed the concurrency limit.',
      lendablePercent: lendable,
      borrowingLimitPercent:
        'Maximum concurrency that this priority level can borrow from other levels, as a percentage of its own nominal concurrency. If unset, borrowing is unlimited.',
    },
  ],
  ExemptPriorityLevelConfiguration: [
    'The settings of an exempt priority level. They affect the limits of other levels, but never limit exempt requests.',
    { nominalConcurrencyShares: shares, lendablePercent: lendable },
  ],
  LimitResponse: [
    'The handling of requests that cannot run immediately.',
    {
      type: 'Action to take on requests that exceed the limit. Queue makes them wait, and Reject fails them with 429 Too Many Requests.',
      queuing: 'Queue settings. Allowed only if type is Queue.',
    },
  ],
  QueuingConfiguration: [
    'The queue settings of a priority level.',
    {
      queues: 'Number of queues. More queues isolate flows from each other better. Defaults to 64.',
      handSize: 'Number of queues that each flow can use. A request joins the shortest of them. Defaults to 8.',
      queueLengthLimit: 'Maximum number of requests that can wait in one queue. Additional requests are rejected. Defaults to 50.',
    },
  ],
  PriorityLevelConfigurationStatus: [
    'The observed state of a priority level.',
    { conditions: 'Conditions that controllers report for the priority level.' },
  ],
  PriorityLevelConfigurationCondition: ['A status condition of a priority level.', condition],
})

export const scheduling = (): Descriptions => ({
  PriorityClass: [
    'A named scheduling priority. Pods select it with priorityClassName.',
    {
      value:
        'Priority of the pods in this class, where a higher value is more important. Values above 1000000000 are reserved for the built-in system classes. Immutable.',
      globalDefault: 'Whether this class applies to pods that do not set priorityClassName. Only one PriorityClass can be the default.',
      description: 'Human-readable guidance on when to use this class.',
      preemptionPolicy: 'Whether pods in this class can preempt pods with a lower priority: PreemptLowerPriority (default) or Never.',
    },
  ],
})

export const node = (): Descriptions => ({
  RuntimeClass: [
    'A container runtime configuration, such as one that runs each pod in a lightweight virtual machine. Pods select it with runtimeClassName.',
    {
      handler: "Name of the runtime handler, as configured in the nodes' container runtime. Immutable.",
      overhead: "Resources that the runtime needs for each pod, in addition to the containers' requests.",
      scheduling: 'Constraints that place pods on nodes that support this RuntimeClass. If unset, all nodes are assumed to support it.',
    },
  ],
  Overhead: [
    'The resource overhead of running a pod with a RuntimeClass.',
    { podFixed: 'Fixed amount of each resource that is added for every pod.' },
  ],
  Scheduling: [
    'The scheduling constraints for pods that use a RuntimeClass.',
    {
      nodeSelector: "Labels of the nodes that support the RuntimeClass. They are merged into each pod's nodeSelector.",
      tolerations: 'Tolerations to add to each pod that uses the RuntimeClass.',
    },
  ],
})

export const coordination = (): Descriptions => ({
  Lease: [
    'A lock that expires unless its holder renews it. Kubernetes uses Leases for leader election and node heartbeats.',
    { spec: 'Holder, duration and renewal time of the Lease.' },
  ],
  LeaseSpec: [
    'The current state of a Lease.',
    {
      holderIdentity: 'Identity of the current holder of the Lease.',
      leaseDurationSeconds: 'Seconds after the last renewal until the Lease expires and another candidate can acquire it.',
      acquireTime: 'Time when the current holder acquired the Lease.',
      renewTime: 'Time when the current holder last renewed the Lease.',
      leaseTransitions: 'Number of times that the Lease has changed holders.',
      strategy: 'Strategy for choosing the holder in coordinated leader election, such as OldestEmulationVersion.',
      preferredHolder:
        'Candidate that should take over in coordinated leader election. Setting it signals the current holder to release the Lease.',
    },
  ],
})

export const events = (): Descriptions => ({
  Event: [
    'A report of something that happened to an object. By default, Events are deleted after one hour.',
    {
      eventTime: 'Time when the event first occurred, with microsecond precision.',
      series: 'Count and latest time of a recurring event. Unset if the event occurred only once.',
      reportingController: 'Name of the controller that reported the event, such as kubernetes.io/kubelet.',
      reportingInstance: 'ID of the controller instance that reported the event.',
      action: 'Action that the reporting controller took or failed to take.',
      reason: 'Machine-readable reason for the event, in CamelCase.',
      regarding: 'Object that the event is about.',
      related: 'Optional second object that is involved in the event.',
      note: 'Human-readable description of the event.',
      type: 'Severity of the event: Normal or Warning.',
      deprecatedSource: 'Component that reported the event. Deprecated: exists only for compatibility with core/v1 Events.',
      deprecatedFirstTimestamp: 'Time when the event first occurred. Deprecated: exists only for compatibility with core/v1 Events.',
      deprecatedLastTimestamp: 'Time when the event last occurred. Deprecated: exists only for compatibility with core/v1 Events.',
      deprecatedCount: 'Number of times that the event has occurred. Deprecated: exists only for compatibility with core/v1 Events.',
    },
  ],
  EventSeries: [
    'A summary of an event that occurs repeatedly.',
    { count: 'Number of times that the event has occurred.', lastObservedTime: 'Time when the event last occurred.' },
  ],
})
