source: https://github.com/open-telemetry/opentelemetry-helm-charts/issues/953
symptom: A collector is ready but has no access to the API.
cause: The chart's binding names its ServiceAccount in the wrong namespace.
objects:
  ServiceAccount/collector: {}
  ClusterRoleBinding/$NS:
    { roleRef: { kind: ClusterRole, name: view }, subjects: [{ kind: ServiceAccount, name: collector, namespace: default }] }
  Deployment/collector: { pod: { serviceAccountName: collector } }
expect: [ClusterRoleBinding, in namespace default]
