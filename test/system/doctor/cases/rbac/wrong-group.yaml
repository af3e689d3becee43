source: https://github.com/trustyai-explainability/trustyai-service-operator/issues/15
symptom: An operator exits with a forbidden error.
cause: The rule lists the resource under another API group.
objects:
  Role/scaler: { rules: [{ apiGroups: [""], resources: [deployments], verbs: [list] }] }
  RoleBinding/scaler: { roleRef: { kind: Role, name: scaler }, subjects: [{ kind: ServiceAccount, name: default, namespace: $NS }] }
  Deployment/operator:
    sim:
      {
        exit-code: "1",
        logs: 'deployments.apps is forbidden: User "system:serviceaccount:$NS:default" cannot list resource "deployments" in API group "apps" in the namespace "$NS"',
      }
expect: [scaler, apiGroups|API group]
