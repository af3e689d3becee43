source: https://github.com/rajsinghtech/homer-operator/issues/51
symptom: A running operator logs errors and does not notice changes to namespaces.
cause: Its ClusterRole's rule for namespaces lacks the verb watch.
objects:
  ServiceAccount/operator: {}
  ClusterRole/$NS-manager:
    rules:
      - { apiGroups: [""], resources: [configmaps, services], verbs: [get, list, watch] }
      - { apiGroups: [""], resources: [namespaces], verbs: [get, list] }
  ClusterRoleBinding/$NS-binding:
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: $NS-manager }
    subjects: [{ kind: ServiceAccount, name: operator, namespace: $NS }]
  Deployment/operator:
    pod: { serviceAccountName: operator }
    sim:
      logs: |
        INFO setup starting manager
        ERROR controller-runtime.cache.UnhandledError Failed to watch {"type": "*v1.Namespace", "error": "namespaces is forbidden: User \"system:serviceaccount:$NS:operator\" cannot watch resource \"namespaces\" in API group \"\" at the cluster scope"}
expect: [$NS-manager, '\bwatch\b', namespaces]
