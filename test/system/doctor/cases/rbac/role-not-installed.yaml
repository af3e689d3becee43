source: https://github.com/paperclipinc/openclaw-operator/issues/497
symptom: An operator is ready but reconciles nothing, and its recent log is quiet.
cause: The role that its binding refers to was never created.
objects:
  ServiceAccount/operator: {}
  RoleBinding/operator:
    { roleRef: { kind: Role, name: manager-role }, subjects: [{ kind: ServiceAccount, name: operator, namespace: $NS }] }
  Deployment/operator: { pod: { serviceAccountName: operator } }
expect: [manager-role, does not exist]
