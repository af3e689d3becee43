source: https://github.com/tekn0ir/airflow-chart/issues/3
symptom: An init container waits forever.
cause: It waits for a Service whose name lacks the release's prefix.
objects:
  Deployment/postgresql: { container: { ports: [{ containerPort: 5432 }] } }
  Service/prod-airflow-postgresql: { spec: { selector: { app: postgresql }, ports: [{ port: 5432 }] } }
  Deployment/scheduler:
    pod: { initContainers: [{ name: wait, image: busybox, command: [sh, -c, "until nc -z airflow-postgresql 5432; do sleep 2; done"] }] }
    sim: { wait.exit-after: 24h, wait.logs: "nc: bad address 'airflow-postgresql'" }
expect: [prod-airflow-postgresql]
