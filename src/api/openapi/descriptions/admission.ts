import type { Descriptions } from './description.js'

const matchConditions =
  'Up to 64 CEL conditions that filter the matched requests. The webhook or policy applies to a request only if all conditions are true.'
const failurePolicy =
  'How to handle an error in calling the webhook or evaluating the policy. Fail (default) rejects the request, and Ignore lets it continue.'
const matchPolicy =
  'How rules match requests. Equivalent (default) also matches requests for the same resource through another API group or version. Exact matches only the listed groups and versions.'
const namespaceSelector =
  'Label selector for namespaces. Only requests for objects in matching namespaces are checked. Defaults to an empty selector, which matches all namespaces.'
const objectSelector =
  'Label selector for objects. A request is checked if the old or the new object matches. Users who can set labels can use them to bypass the check.'
const rule = {
  operations: 'Operations to match: CREATE, UPDATE, DELETE or CONNECT. "*" matches all operations.',
  apiGroups: 'API groups to match. "" is the core group, and "*" matches all groups.',
  apiVersions: 'API versions to match. "*" matches all versions.',
  resources: 'Resources to match, such as pods, pods/status or */scale. "*" matches all resources but no subresources.',
  scope: 'Scope of the resources to match: Cluster, Namespaced, or "*" (default) for both.',
}
const webhook = {
  name: 'Fully qualified name of the webhook, such as pods.example.com.',
  clientConfig: 'How the API server connects to the webhook.',
  rules: 'Operations and resources that the webhook is called for. A request must match at least one rule.',
  failurePolicy,
  matchPolicy,
  namespaceSelector,
  objectSelector,
  sideEffects:
    'Whether calling the webhook has side effects. None means that it has none. NoneOnDryRun means that the webhook skips its side effects for dry-run requests.',
  timeoutSeconds: 'Seconds to wait for the webhook to respond, from 1 to 30. After a timeout, failurePolicy applies. Defaults to 10.',
  admissionReviewVersions: 'AdmissionReview versions that the webhook accepts, in order of preference.',
  matchConditions,
}
const paramKind = 'Kind of the resource that provides parameters to the policy. If unset, the policy has no parameters.'
const matchConstraints = 'Resources and operations that the policy applies to.'
const variables =
  'Named CEL expressions that other expressions can use as variables.NAME. A variable can refer only to variables that are listed before it.'
const policyName = 'Name of the policy that this binding enables.'
const paramRef = 'Objects that provide the parameters of the policy.'
const matchResources =
  "Limits the binding to a subset of the requests that the policy's matchConstraints select. If unset, the binding applies to all of them."

export const admission = (): Descriptions => ({
  ValidatingWebhookConfiguration: [
    'Registers admission webhooks that can accept or reject API requests.',
    { webhooks: 'Validating webhooks to register. The API server calls matching webhooks in parallel.' },
  ],
  MutatingWebhookConfiguration: [
    'Registers admission webhooks that can modify objects before they are stored, or reject the request.',
    { webhooks: 'Mutating webhooks to register. The API server calls matching webhooks one at a time.' },
  ],
  ValidatingWebhook: ['An admission webhook that accepts or rejects requests.', webhook],
  MutatingWebhook: [
    'An admission webhook that can modify objects.',
    {
      ...webhook,
      reinvocationPolicy: 'Whether to call the webhook again if a later admission step modifies the object: Never (default) or IfNeeded.',
    },
  ],
  WebhookClientConfig: [
    'The connection settings of a webhook. Set either url or service.',
    {
      url: 'URL of the webhook. Must start with https://.',
      service: 'Service in the cluster that serves the webhook.',
      caBundle:
        "CA certificates for verifying the webhook's serving certificate, in PEM format and encoded in base64. Defaults to the system's trusted CAs.",
    },
  ],
  ServiceReference: [
    'A reference to the Service that serves a webhook.',
    {
      namespace: 'Namespace of the Service.',
      name: 'Name of the Service.',
      path: 'URL path to send webhook requests to.',
      port: 'Service port to connect to. Defaults to 443.',
    },
  ],
  RuleWithOperations: ['Matches requests by operation and resource. A request must match every field of the rule.', rule],
  NamedRuleWithOperations: [
    'Matches requests by operation, resource and object name. A request must match every field of the rule.',
    { ...rule, resourceNames: 'Object names to match. If empty, the rule matches all names.' },
  ],
  MatchCondition: [
    'A CEL condition that determines whether a webhook or policy applies to a request.',
    {
      name: 'Name that identifies the condition in logs and error messages.',
      expression: 'CEL expression that returns a boolean. It can use the variables object, oldObject, request and authorizer.',
    },
  ],
  MatchResources: [
    'Selects the requests that a policy or binding applies to.',
    {
      namespaceSelector,
      objectSelector,
      resourceRules: 'Operations and resources to include. A request must match at least one rule.',
      excludeResourceRules: 'Operations and resources to exclude. These rules take precedence over resourceRules.',
      matchPolicy,
    },
  ],
  ValidatingAdmissionPolicy: [
    'Validates API requests with Common Expression Language (CEL) rules. The policy has no effect until a ValidatingAdmissionPolicyBinding refers to it.',
    {
      spec: 'Validation rules of the policy, and the requests that they apply to.',
      status: 'Observed state of the policy, including type-checking warnings.',
    },
  ],
  ValidatingAdmissionPolicySpec: [
    'The desired behavior of a ValidatingAdmissionPolicy.',
    {
      paramKind,
      matchConstraints,
      validations: 'CEL rules that a request must all pass.',
      failurePolicy,
      auditAnnotations: 'Annotations to add to the audit event of a request, each computed by a CEL expression.',
      matchConditions,
      variables,
    },
  ],
  ValidatingAdmissionPolicyStatus: [
    'The observed state of a ValidatingAdmissionPolicy.',
    {
      observedGeneration: 'The metadata.generation that this status reflects.',
      typeChecking: "Result of type-checking the policy's expressions against the matched resources.",
      conditions: 'Conditions that controllers report for the policy.',
    },
  ],
  TypeChecking: [
    "The result of type-checking a policy's expressions.",
    { expressionWarnings: 'Warnings, with one entry for each expression that has type errors.' },
  ],
  ExpressionWarning: [
    'A type-checking warning for one expression.',
    {
      fieldRef: 'Path of the field that contains the expression, such as spec.validations[0].expression.',
      warning: 'Human-readable description of the type errors.',
    },
  ],
  Validation: [
    'A CEL rule that validates a request.',
    {
      expression:
        'CEL expression that returns true if the request is valid. It can use object, oldObject, request, params, namespaceObject, variables and authorizer.',
      message: 'Message to return if the validation fails. Must be a single line.',
      reason: 'Status reason to return if the validation fails: Invalid (default), Unauthorized, Forbidden or RequestEntityTooLarge.',
      messageExpression: 'CEL expression that returns the failure message as a string. Takes precedence over message.',
    },
  ],
  AuditAnnotation: [
    'An annotation that a policy adds to audit events.',
    {
      key: 'Key of the annotation. In the audit event, it appears as POLICY-NAME/KEY.',
      valueExpression: 'CEL expression that returns the value of the annotation as a string, or null to omit the annotation.',
    },
  ],
  Variable: [
    'A named CEL expression that other expressions in the policy can reuse.',
    {
      name: 'Name of the variable. Expressions refer to it as variables.NAME.',
      expression: 'CEL expression that computes the value of the variable. The value can have any type.',
    },
  ],
  ValidatingAdmissionPolicyBinding: [
    'Enables a ValidatingAdmissionPolicy for a set of resources, and supplies its parameters.',
    { spec: 'Policy to enable, the resources to apply it to, and how to enforce it.' },
  ],
  ValidatingAdmissionPolicyBindingSpec: [
    'The desired behavior of a ValidatingAdmissionPolicyBinding.',
    {
      policyName,
      paramRef,
      matchResources,
      validationActions:
        'Actions to take when a validation fails. Deny rejects the request, Warn returns a warning to the client, and Audit records the failure in the audit event. Deny and Warn cannot be combined.',
    },
  ],
  ParamKind: [
    'The type of resource that provides parameters to a policy.',
    { apiVersion: 'API group and version of the parameter resource.', kind: 'Kind of the parameter resource, such as ConfigMap.' },
  ],
  ParamRef: [
    'Selects the parameter objects of a policy. Set either name or selector.',
    {
      name: 'Name of a single parameter object.',
      namespace:
        'Namespace of the parameter objects. Defaults to the namespace of the object being admitted. Must be unset if the parameter kind is cluster-scoped.',
      selector: 'Label selector for the parameter objects. The policy is evaluated once for each matching object.',
      parameterNotFoundAction:
        "Action to take if no parameter object is found. Allow lets the request continue, and Deny applies the policy's failurePolicy.",
    },
  ],
  MutatingAdmissionPolicy: [
    'Modifies objects during admission with Common Expression Language (CEL) expressions. The policy has no effect until a MutatingAdmissionPolicyBinding refers to it.',
    { spec: 'Mutations of the policy, and the requests that they apply to.' },
  ],
  MutatingAdmissionPolicySpec: [
    'The desired behavior of a MutatingAdmissionPolicy.',
    {
      paramKind,
      matchConstraints,
      variables,
      mutations: 'Changes to apply to matching objects, in order.',
      failurePolicy,
      matchConditions,
      reinvocationPolicy: 'Whether to apply the policy again if a later admission step modifies the object: Never or IfNeeded. Required.',
    },
  ],
  Mutation: [
    'One change that a policy applies to an object.',
    {
      patchType: 'Type of the change: ApplyConfiguration or JSONPatch. Also set the field of the same name.',
      applyConfiguration: 'Fields to merge into the object, with the merge strategy of server-side apply.',
      jsonPatch: 'JSON Patch operations to apply to the object.',
    },
  ],
  ApplyConfiguration: [
    'A mutation that merges fields into an object.',
    {
      expression: 'CEL expression that returns the fields to set, in the form Object{...}. It cannot modify atomic lists, maps or structs.',
    },
  ],
  JSONPatch: [
    'A mutation that applies a JSON Patch to an object.',
    { expression: 'CEL expression that returns a list of operations, such as [JSONPatch{op: "add", path: "/spec/replicas", value: 2}].' },
  ],
  MutatingAdmissionPolicyBinding: [
    'Enables a MutatingAdmissionPolicy for a set of resources, and supplies its parameters.',
    { spec: 'Policy to enable, and the resources to apply it to.' },
  ],
  MutatingAdmissionPolicyBindingSpec: [
    'The desired behavior of a MutatingAdmissionPolicyBinding.',
    { policyName, paramRef, matchResources },
  ],
})
