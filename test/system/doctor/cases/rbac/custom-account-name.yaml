source: https://github.com/JetBrains/datalore-configs/issues/29
symptom: A server cannot create its agents.
cause: The RoleBinding names the chart's default ServiceAccount, which does not exist.
objects:
  ServiceAccount/infra-dev: {}
  Role/agents: { rules: [{ apiGroups: [""], resources: [pods], verbs: [create] }] }
  RoleBinding/agents: { roleRef: { kind: Role, name: agents }, subjects: [{ kind: ServiceAccount, name: datalore }] }
  Deployment/lore:
    {
      pod: { serviceAccountName: infra-dev },
      sim:
        {
          logs: 'WARN Exception during creating k8s agent: {"kind":"Status","message":"pods is forbidden: User \"system:serviceaccount:$NS:infra-dev\" cannot create resource \"pods\" in API group \"\" in the namespace \"$NS\"","code":403}',
        },
    }
expect: [datalore, infra-dev]
