source: https://github.com/pulumi/pulumi-kubernetes-operator/issues/192
symptom: An operator exits before it does anything.
cause: It has no permission for Leases, and logs only the first of the three verbs that it needs.
objects:
  Deployment/operator:
    sim:
      exit-code: "1"
      logs: 'leases.coordination.k8s.io "lock" is forbidden: User "system:serviceaccount:$NS:default" cannot get resource "leases" in API group "coordination.k8s.io" in the namespace "$NS"'
expect: ["--verb=get,create,update"]
