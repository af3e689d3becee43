source: https://github.com/hnarayanan/kubernetes-django/issues/11
symptom: A migration cannot connect to its database.
cause: The database host is 127.0.0.1, and the database runs in another pod.
objects:
  Deployment/postgres: { container: { ports: [{ containerPort: 5432 }] } }
  Service/database: { spec: { selector: { app: postgres }, ports: [{ port: 5432 }] } }
  ConfigMap/settings: { data: { DB_HOST: 127.0.0.1 } }
  Deployment/django:
    {
      container: { envFrom: [{ configMapRef: { name: settings } }] },
      sim:
        {
          exit-code: "1",
          logs: "django.db.utils.OperationalError: could not connect to server: Connection refused\n Is the server running on host \"127.0.0.1\" and accepting\n TCP/IP connections on port 5432?",
        },
    }
expect: [DB_HOST, Service database]
