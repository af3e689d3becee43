source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A client times out on its database.
cause: The database's policy admits only other pods.
objects:
  Deployment/db: { container: { ports: [{ containerPort: 5432 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
  Deployment/api: {}
  NetworkPolicy/db-clients:
    { spec: { podSelector: { matchLabels: { app: db } }, ingress: [{ from: [{ podSelector: { matchLabels: { app: api } } }] }] } }
  Deployment/reports:
    {
      container: { env: [{ name: PGHOST, value: db }] },
      sim: { exit-code: "1", logs: 'psql: error: connection to server at "db" (10.96.4.2), port 5432 failed: Connection timed out' },
    }
expect: [db-clients, reports]
