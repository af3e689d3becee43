source: https://github.com/aureq/cert-manager-webhook-ovh/issues/82
symptom: A solver cannot read its Secret.
cause: roleRef has the kind Role, and the chart created a ClusterRole.
objects:
  ServiceAccount/solver: {}
  ClusterRole/$NS-reader: { rules: [{ apiGroups: [""], resources: [secrets], verbs: [get] }] }
  RoleBinding/reader:
    {
      roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: $NS-reader },
      subjects: [{ kind: ServiceAccount, name: solver, namespace: $NS }],
    }
  Deployment/solver: { pod: { serviceAccountName: solver } }
expect: [reader, ClusterRole]
