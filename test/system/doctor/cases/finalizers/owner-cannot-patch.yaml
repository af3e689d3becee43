source: https://github.com/SREGym/SREGym
symptom: A ConfigMap never finishes deleting.
cause: The controller's Role lacks the verb patch, so it cannot remove its finalizer.
objects:
  ServiceAccount/janitor: {}
  Role/janitor: { rules: [{ apiGroups: [""], resources: [configmaps], verbs: [get, list, watch] }] }
  RoleBinding/janitor:
    roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: janitor }
    subjects: [{ kind: ServiceAccount, name: janitor, namespace: $NS }]
  ConfigMap/lease: { metadata: { finalizers: [example.com/tidy] } }
  Deployment/janitor:
    pod: { serviceAccountName: janitor }
    sim: { logs: "deleting lease\nreconcile failed: 403 Forbidden" }
steps:
  - ConfigMap/lease: delete
expect: [Role $NS/janitor, Add "patch" to verbs]
