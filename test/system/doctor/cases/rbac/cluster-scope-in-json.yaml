source: https://github.com/StarRocks/starrocks-kubernetes-operator/issues/512
symptom: An operator exits, and logs an error as JSON.
cause: It lists across the cluster, but has only a RoleBinding.
objects:
  ServiceAccount/operator: {}
  Role/operator: { rules: [{ apiGroups: [apps], resources: [statefulsets], verbs: [list] }] }
  RoleBinding/local-only: { roleRef: { kind: Role, name: operator }, subjects: [{ kind: ServiceAccount, name: operator, namespace: $NS }] }
  Deployment/operator:
    pod: { serviceAccountName: operator }
    sim:
      {
        exit-code: "1",
        logs: '{"error": "statefulsets.apps is forbidden: User \"system:serviceaccount:$NS:operator\" cannot list resource \"statefulsets\" in API group \"apps\" at the cluster scope"}',
      }
expect: [local-only, ClusterRoleBinding]
