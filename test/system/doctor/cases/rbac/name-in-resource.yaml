source: https://github.com/taskcluster/taskcluster/issues/3607
symptom: A Role grants nothing.
cause: The rule has the Secret's name in resources. This variant shows the pod's denial.
objects:
  Role/reader: { rules: [{ apiGroups: [""], resources: [secrets/ui], verbs: [get] }] }
  RoleBinding/reader:
    {
      roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader },
      subjects: [{ kind: ServiceAccount, name: default, namespace: $NS }],
    }
  Deployment/ui:
    {
      sim:
        {
          exit-code: "1",
          logs: 'secrets "ui" is forbidden: User "system:serviceaccount:$NS:default" cannot get resource "secrets" in API group "" in the namespace "$NS"',
        },
    }
expect: [reader, secrets/ui]
