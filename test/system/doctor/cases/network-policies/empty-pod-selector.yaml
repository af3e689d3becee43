source: https://kubernetes.io/docs/concepts/services-networking/network-policies/
symptom: A Service stops responding after a policy for other traffic is added.
cause: The policy for the database selects every pod.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Deployment/db: { container: { ports: [{ containerPort: 5432 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
  NetworkPolicy/db: { spec: { podSelector: {}, ingress: [{ ports: [{ port: 5432 }] }] } }
expect: [empty podSelector, app=db]
