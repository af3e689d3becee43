source: https://github.com/kubernetes/minikube/issues/1620
symptom: A client cannot connect to its database.
cause: The Service exposes 5433, and the client uses the default port.
objects:
  Deployment/postgres: { container: { ports: [{ containerPort: 5432 }] } }
  Service/postgres: { spec: { selector: { app: postgres }, ports: [{ port: 5433, targetPort: 5432 }] } }
  Deployment/pact: { sim: { exit-code: "1", logs: "dial tcp postgres.$NS.svc:5432: i/o timeout" } }
expect: ["5432", "5433"]
