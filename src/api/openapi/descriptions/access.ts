/** Describes the authentication, authorization, RBAC and certificates API groups. */
import type { Descriptions } from './description.js'
import { condition } from './shared.js'

const user = {
  username: 'Name of the user.',
  uid: 'Unique ID of the user.',
  groups: 'Groups that the user belongs to.',
  extra: 'Additional attributes of the user, as provided by the authenticator.',
}

export const authentication = (): Descriptions => ({
  TokenRequest: [
    'Requests a token for a ServiceAccount.',
    {
      spec: 'Audiences, lifetime and bound object of the requested token.',
      status: 'Issued token and its expiration time. Set by the API server.',
    },
  ],
  TokenRequestSpec: [
    'The properties of a requested token.',
    {
      attestations: 'Claims to attest in a token for a webhook. The feature is off, so this field has no effect.',

      audiences: 'Intended recipients of the token. Any other recipient must reject it.',
      expirationSeconds:
        'Requested lifetime of the token, in seconds. Must be at least 600, and defaults to 3600. The API server can choose a different lifetime.',
      boundObjectRef: 'Pod, Secret or Node to bind the token to. The token becomes invalid when this object is deleted.',
    },
  ],
  TokenRequestStatus: [
    'The token that the API server issued.',
    { token: 'Issued bearer token.', expirationTimestamp: 'Time when the token expires.' },
  ],
  BoundObjectReference: [
    'A reference to the object that a token is bound to.',
    {
      apiVersion: 'API group and version of the bound object.',
      kind: 'Kind of the bound object: Pod, Secret or Node.',
      name: 'Name of the bound object.',
      uid: 'UID of the bound object.',
    },
  ],
  TokenReview: [
    'Authenticates a bearer token and returns the user that it identifies.',
    { spec: 'Token to authenticate.', status: 'Result of the authentication. Set by the API server.' },
  ],
  TokenReviewSpec: [
    'The input of a TokenReview.',
    {
      token: 'Bearer token to authenticate.',
      audiences: "Accepted audiences. The token must be intended for at least one of them. Defaults to the API server's audiences.",
    },
  ],
  TokenReviewStatus: [
    'The result of a TokenReview.',
    {
      authenticated: 'Whether the token is valid.',
      user: 'User that the token identifies.',
      audiences: 'Requested audiences for which the token is valid.',
      error: 'Reason why the token could not be verified.',
    },
  ],
  UserInfo: ['The identity of an authenticated user.', user],
  SelfSubjectReview: [
    'Returns the identity that the API server sees for the caller. `kubectl auth whoami` uses this API.',
    { status: 'Identity of the caller. Set by the API server.' },
  ],
  SelfSubjectReviewStatus: [
    'The result of a SelfSubjectReview.',
    { userInfo: 'Username, UID, groups and additional attributes of the caller.' },
  ],
})

const attributes = {
  authorizationOptions: 'Kinds of decisions that the client supports. Dropped, because the ConditionalAuthorization feature gate is off.',
  resourceAttributes: 'Resource request to check. Set either this field or nonResourceAttributes.',
  nonResourceAttributes: 'Non-resource request to check, such as a GET of /metrics. Set either this field or resourceAttributes.',
}
const review = { spec: 'Input of the authorization check.', status: 'Result of the authorization check. Set by the API server.' }

export const authorization = (): Descriptions => ({
  SubjectAccessReview: ['Checks whether a user or group is authorized to perform an action.', review],
  LocalSubjectAccessReview: [
    'Checks whether a user or group is authorized to perform an action in one namespace. This resource is namespaced, so you can grant permission to use it per namespace.',
    review,
  ],
  SelfSubjectAccessReview: ['Checks whether the caller is authorized to perform an action. `kubectl auth can-i` uses this API.', review],
  SelfSubjectRulesReview: [
    'Lists the actions that the caller can perform in a namespace. Use the result for display only, not for authorization decisions.',
    review,
  ],
  SubjectAccessReviewSpec: [
    'The user and the action to check.',
    { ...attributes, user: user.username, groups: user.groups, extra: user.extra, uid: user.uid },
  ],
  SelfSubjectAccessReviewSpec: ['The action to check for the caller.', attributes],
  SelfSubjectRulesReviewSpec: [
    'The input of a SelfSubjectRulesReview.',
    { namespace: "Namespace in which to list the caller's permissions." },
  ],
  ResourceAttributes: [
    'The attributes of a request for an API resource.',
    {
      namespace: 'Namespace of the request. An empty value means all namespaces, or a cluster-scoped resource.',
      verb: 'API verb of the request, such as create, delete, deletecollection, get, list, patch, proxy, update or watch. "*" means all verbs.',
      group: 'API group of the resource. "*" means all groups.',
      version: 'API version of the resource. "*" means all versions.',
      resource: 'Resource name, such as pods. "*" means all resources.',
      subresource: 'Subresource name, such as log. Empty for the main resource.',
      name: 'Name of the requested object. An empty value means all objects.',
      fieldSelector: 'Field selector that limits the request.',
      labelSelector: 'Label selector that limits the request.',
    },
  ],
  NonResourceAttributes: [
    'The attributes of a request for a URL path that is not an API resource.',
    { path: 'URL path of the request, such as /metrics.', verb: 'HTTP method of the request in lowercase, such as get or post.' },
  ],
  FieldSelectorAttributes: [
    'The field selector of a request. Set either rawSelector or requirements.',
    {
      rawSelector: 'Field selector as a string, as it appears in the query of the request.',
      requirements: 'Field selector as a list of requirements, all of which must be met.',
    },
  ],
  LabelSelectorAttributes: [
    'The label selector of a request. Set either rawSelector or requirements.',
    {
      rawSelector: 'Label selector as a string, as it appears in the query of the request.',
      requirements: 'Label selector as a list of requirements, all of which must be met.',
    },
  ],
  SubjectAccessReviewStatus: [
    'The result of an authorization check.',
    {
      allowed: 'Whether the action is allowed.',
      denied: 'Whether an authorizer explicitly denied the action. If allowed and denied are both false, no authorizer made a decision.',
      reason: 'Human-readable explanation of the decision.',
      evaluationError: 'Error that occurred during the check. The decision can still be valid.',
      conditionalDecision: 'Decision that depends on conditions. Never set, because the ConditionalAuthorization feature gate is off.',
    },
  ],
  AuthorizationOptions: [
    'The capabilities of the client that requests a review.',
    { handledDecisionTypes: 'Types of decisions that the client can process.' },
  ],
  Condition: [
    'A condition on which an authorization decision depends.',
    {
      id: 'Identifier of the condition, unique for its authorizer.',
      condition: 'Expression to evaluate.',
      type: 'Language of the expression.',
      description: 'Human-readable explanation of the condition.',
    },
  ],
  ConditionsMap: [
    'The conditions of a decision, grouped by their effect.',
    {
      denyConditions: 'Conditions that deny the request if they are true.',
      noOpinionConditions: 'Conditions that leave the request to the next authorizer if they are true.',
      allowConditions: 'Conditions that allow the request if they are true.',
    },
  ],
  ConditionsAwareDecision: [
    'An authorization decision that can depend on conditions.',
    {
      type: 'Type of the decision, which determines the field that is set.',
      allow: 'Details of a decision to allow the request.',
      deny: 'Details of a decision to deny the request.',
      noOpinion: 'Details of a decision to leave the request to the next authorizer.',
      conditionsMap: 'Conditions that determine the decision.',
      union: 'Decisions of several authorizers, in order.',
    },
  ],
  NamedConditionsAwareDecision: [
    'The decision of one authorizer.',
    { authorizerName: 'Name of the authorizer.', decision: 'Decision of the authorizer.' },
  ],
  UnconditionalDecision: [
    'The details of a decision that has no conditions.',
    { reason: 'Human-readable explanation of the decision.', evaluationError: 'Error that occurred during the check.' },
  ],
  SubjectRulesReviewStatus: [
    'The actions that the caller can perform in a namespace.',
    {
      resourceRules: 'Actions that the caller can perform on API resources.',
      nonResourceRules: 'Actions that the caller can perform on non-resource URLs.',
      incomplete: 'Whether the lists might be missing some permissions, for example because a webhook authorizer cannot list its rules.',
      evaluationError: 'Error that occurred while listing the rules. If set, the lists might be incomplete.',
    },
  ],
  ResourceRule: [
    'Actions that the caller can perform on API resources.',
    {
      verbs: 'Allowed API verbs, such as get and list. "*" means all verbs.',
      apiGroups: 'API groups that the rule applies to. "*" means all groups.',
      resources: 'Resources that the rule applies to. "*" means all resources.',
      resourceNames: 'Names of the objects that the rule applies to. If empty, it applies to all objects.',
    },
  ],
  NonResourceRule: [
    'Actions that the caller can perform on non-resource URLs.',
    {
      verbs: 'Allowed HTTP methods in lowercase, such as get. "*" means all methods.',
      nonResourceURLs: 'URL paths that the rule applies to. A path can end with the wildcard "*".',
    },
  ],
})

const binding = {
  subjects: 'Users, groups and ServiceAccounts that receive the permissions of the role.',
  roleRef: 'Role whose permissions are granted. Immutable: to use a different role, delete and recreate the binding.',
}

export const rbac = (): Descriptions => ({
  Role: [
    'A set of permissions within one namespace. A RoleBinding grants them to users.',
    { rules: 'Permissions that the Role contains.' },
  ],
  ClusterRole: [
    'A set of permissions that is not tied to a namespace. A ClusterRoleBinding grants them across the cluster, and a RoleBinding grants them in one namespace.',
    {
      rules: 'Permissions that the ClusterRole contains.',
      aggregationRule:
        'Selects other ClusterRoles whose rules are combined into this one. If set, a controller overwrites the rules field.',
    },
  ],
  AggregationRule: [
    'Selects the ClusterRoles to combine into an aggregated ClusterRole.',
    { clusterRoleSelectors: 'Label selectors for the ClusterRoles to combine. A ClusterRole is included if it matches any selector.' },
  ],
  PolicyRule: [
    'Allows a set of verbs on a set of resources or non-resource URLs.',
    {
      verbs: 'Verbs that the rule allows, such as get, list, watch and create. "*" allows all verbs.',
      apiGroups: 'API groups of the resources. "" is the core group, and "*" matches all groups.',
      resources: 'Resources that the rule applies to, such as pods or pods/log. "*" matches all resources.',
      resourceNames:
        'Names of the objects that the rule applies to. If empty, it applies to all objects. Requests that create an object cannot be restricted by name.',
      nonResourceURLs:
        'URL paths that the rule applies to, such as /metrics. A path can end with the wildcard "*". Effective only in a ClusterRole that a ClusterRoleBinding grants.',
    },
  ],
  RoleBinding: ['Grants the permissions of a Role or ClusterRole to users, groups or ServiceAccounts in one namespace.', binding],
  ClusterRoleBinding: ['Grants the permissions of a ClusterRole to users, groups or ServiceAccounts across the cluster.', binding],
  RoleRef: [
    'A reference to a Role or ClusterRole.',
    {
      apiGroup: 'API group of the role. Must be rbac.authorization.k8s.io.',
      kind: 'Kind of the role: Role or ClusterRole. A ClusterRoleBinding can refer only to a ClusterRole.',
      name: 'Name of the role.',
    },
  ],
  Subject: [
    'A user, group or ServiceAccount that a binding applies to.',
    {
      kind: 'Kind of the subject: User, Group or ServiceAccount.',
      apiGroup: 'API group of the subject: rbac.authorization.k8s.io for users and groups, and empty for ServiceAccounts.',
      name: 'Name of the user, group or ServiceAccount.',
      namespace: 'Namespace of the ServiceAccount. Not used for users and groups.',
    },
  ],
})

export const certificates = (): Descriptions => ({
  CertificateSigningRequest: [
    'A request for an X.509 certificate. After a user or controller approves the request, the signer issues the certificate.',
    {
      spec: 'Certificate request, its signer and the identity of the requester. Immutable.',
      status: 'Approval state of the request, and the issued certificate.',
    },
  ],
  CertificateSigningRequestSpec: [
    'The details of a certificate request.',
    {
      request: 'PKCS #10 certificate request in PEM format, encoded in base64.',
      signerName: 'Name of the signer that should issue the certificate, such as kubernetes.io/kube-apiserver-client.',
      expirationSeconds:
        'Requested lifetime of the certificate, in seconds. Must be at least 600. The signer can choose a different lifetime.',
      usages:
        'Key usages to include in the certificate, such as "client auth". An ML-DSA key needs a usage that signs, and permits none that encrypts.',
      username: 'Name of the user who created the request. Set by the API server.',
      uid: 'UID of the user who created the request. Set by the API server.',
      groups: 'Groups of the user who created the request. Set by the API server.',
      extra: 'Additional attributes of the user who created the request. Set by the API server.',
    },
  ],
  CertificateSigningRequestStatus: [
    'The outcome of a certificate request.',
    {
      conditions: 'Conditions of the request: Approved, Denied or Failed. These conditions cannot be removed once they are added.',
      certificate: 'Issued certificate, followed by any intermediate CA certificates. The value is in PEM format, encoded in base64.',
    },
  ],
  CertificateSigningRequestCondition: [
    'A status condition of a CertificateSigningRequest, such as Approved.',
    { ...condition, lastUpdateTime: 'Time when the condition was last updated.' },
  ],
  ClusterTrustBundle: [
    'A set of CA certificates that pods can mount with a projected volume. Every service account can read it.',
    { spec: 'Signer and certificates of the bundle.' },
  ],
  ClusterTrustBundleSpec: [
    'The contents of a ClusterTrustBundle.',
    {
      signerName:
        'Signer that the certificates belong to. Setting it needs the attest permission. The name of the bundle must then start with the signer name, with colons for slashes, and a colon. Immutable.',
      trustBundle: 'CA certificates in PEM format, each of them once.',
    },
  ],
  PodCertificateRequest: [
    "A kubelet's request to a signer for the certificate of a podCertificate volume source.",
    { spec: 'The pod and the key to certify. Immutable.', status: "The signer's decision and the certificate." },
  ],
  PodCertificateRequestSpec: [
    'The identity of a pod and the key that it requests a certificate for.',
    {
      signerName: 'Name of the signer, such as example.com/signer.',
      podName: 'Name of the pod.',
      podUID: 'UID of the pod.',
      serviceAccountName: "Name of the pod's ServiceAccount.",
      serviceAccountUID: "UID of the pod's ServiceAccount.",
      nodeName: "Name of the pod's node.",
      nodeUID: "UID of the pod's node.",
      maxExpirationSeconds: 'Longest lifetime of the certificate, from 1 hour to 91 days. Defaults to 86400.',
      stubPKCS10Request: 'PKCS #10 request in DER format, which holds the public key and proves possession of the private key.',
      unverifiedUserAnnotations: "Values from the pod's volume source. The signer must not trust them without checking.",
    },
  ],
  PodCertificateRequestStatus: [
    "The signer's response to a PodCertificateRequest. It cannot change after the decision.",
    {
      conditions: 'The decision, as one condition of type Issued, Denied or Failed.',
      certificateChain: 'The certificate and its intermediates in PEM format.',
      notBefore: 'Start of the validity period of the certificate.',
      beginRefreshAt: 'Time when the kubelet starts to request a new certificate.',
      notAfter: 'End of the validity period of the certificate.',
    },
  ],
})
