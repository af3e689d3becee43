source: https://github.com/apache/apisix-ingress-controller/issues/719
symptom: A controller never becomes the leader.
cause: Its RoleBinding is in its own namespace, and its Lease is in default.
objects:
  ServiceAccount/apisix: {}
  Role/election: { rules: [{ apiGroups: [coordination.k8s.io], resources: [leases], verbs: ["*"] }] }
  RoleBinding/election: { roleRef: { kind: Role, name: election }, subjects: [{ kind: ServiceAccount, name: apisix, namespace: $NS }] }
  Deployment/apisix:
    {
      pod: { serviceAccountName: apisix },
      sim:
        {
          logs: 'E1023 leaderelection.go:325] error retrieving resource lock default/leader: leases.coordination.k8s.io "leader" is forbidden: User "system:serviceaccount:$NS:apisix" cannot get resource "leases" in API group "coordination.k8s.io" in the namespace "default"',
        },
    }
expect: [election, default]
