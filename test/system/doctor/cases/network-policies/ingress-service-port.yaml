source: https://github.com/kubernetes/website/issues/8295
symptom: Connections to a database time out although a rule allows them.
cause: The rule has the Service's port instead of the pod's. In this variant, it is an ingress rule.
objects:
  Deployment/db: { container: { ports: [{ containerPort: 15432 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 5432, targetPort: 15432 }] } }
  NetworkPolicy/into-db: { spec: { podSelector: { matchLabels: { app: db } }, ingress: [{ ports: [{ port: 5432 }] }] } }
expect: [into-db, "15432"]
