source: https://github.com/elifesciences/elife-xpub/pull/178
symptom: A client cannot connect to its database.
cause: No host is set, so it connects to its own pod.
objects:
  Deployment/postgres: { container: { ports: [{ containerPort: 5432 }] } }
  Service/postgres: { spec: { selector: { app: postgres }, ports: [{ port: 5432 }] } }
  Deployment/api: { sim: { exit-code: "1", logs: "Error: connect ECONNREFUSED 127.0.0.1:5432" } }
expect: [127.0.0.1, Service postgres]
