source: https://github.com/kubevirt/vm-import-operator/pull/383
symptom: A ready operator has a forbidden error in its log.
cause: The permission has been granted since.
objects:
  ServiceAccount/importer: {}
  Deployment/importer:
    pod: { serviceAccountName: importer }
    sim:
      {
        logs: 'services is forbidden: User "system:serviceaccount:$NS:importer" cannot list resource "services" in API group "" in the namespace "$NS"',
      }
steps:
  - RoleBinding/importer:
      { roleRef: { kind: ClusterRole, name: view }, subjects: [{ kind: ServiceAccount, name: importer, namespace: $NS }] }
expect: healthy
