source: https://github.com/projectcalico/calico/issues/8049
symptom: A policy allows a port on which no pod listens.
cause: It allows the pod's port as well.
objects:
  Deployment/db: { container: { ports: [{ containerPort: 8080 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 80, targetPort: 8080 }] } }
  NetworkPolicy/db: { spec: { podSelector: {}, ingress: [{ ports: [{ port: 80 }, { port: 8080 }] }] } }
expect: healthy
