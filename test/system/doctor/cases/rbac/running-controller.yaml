source: https://github.com/GoogleCloudPlatform/gke-autoneg-controller/issues/64
symptom: A controller is ready but does nothing.
cause: Its binding names the ServiceAccount default, and the pod runs as another one.
objects:
  ServiceAccount/neg: {}
  Role/reader: { rules: [{ apiGroups: [""], resources: [services], verbs: [list] }] }
  RoleBinding/neg-reader: { roleRef: { kind: Role, name: reader }, subjects: [{ kind: ServiceAccount, name: default, namespace: $NS }] }
  Deployment/neg:
    pod: { serviceAccountName: neg }
    sim:
      {
        logs: 'E0727 reflector.go:126] Failed to list *v1.Service: services is forbidden: User "system:serviceaccount:$NS:neg" cannot list resource "services" in API group "" in the namespace "$NS"',
      }
expect: [neg-reader, default]
