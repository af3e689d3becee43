source: https://github.com/castai/kvisor/issues/152
symptom: Leader election fails.
cause: resourceNames restricts the verb create, which never matches.
objects:
  Role/election: { rules: [{ apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [lock], verbs: [get, create, update] }] }
  RoleBinding/election:
    {
      roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: election },
      subjects: [{ kind: ServiceAccount, name: default, namespace: $NS }],
    }
  Deployment/agent:
    {
      sim:
        {
          logs: 'level=error msg="leases.coordination.k8s.io is forbidden: User \"system:serviceaccount:$NS:default\" cannot create resource \"leases\" in API group \"coordination.k8s.io\" in the namespace \"$NS\""',
        },
    }
expect: [election, resourceNames]
