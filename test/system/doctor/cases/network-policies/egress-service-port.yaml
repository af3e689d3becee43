source: https://github.com/projectcalico/calico/issues/8049
symptom: Connections to a database time out although a rule allows them.
cause: The rule has the Service's port instead of the pod's.
objects:
  Deployment/backend: {}
  Deployment/db: { container: { ports: [{ containerPort: 8080 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 80, targetPort: 8080 }] } }
  NetworkPolicy/to-db:
    spec:
      podSelector: { matchLabels: { app: backend } }
      policyTypes: [Egress]
      egress: [{ to: [{ podSelector: { matchLabels: { app: db } } }], ports: [{ port: 80 }] }, { ports: [{ port: 53, protocol: UDP }] }]
expect: [to-db, "8080"]
