source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: Variables name hosts that are not Services.
cause: They are optional, external or the pod's own, and the policy admits the client.
objects:
  Deployment/db: { container: { ports: [{ containerPort: 5432 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
  NetworkPolicy/db:
    {
      spec:
        {
          podSelector: { matchLabels: { app: db } },
          ingress: [{ from: [{ podSelector: { matchLabels: { app: web } } }], ports: [{ port: 5432 }] }],
        },
    }
  Deployment/web:
    container:
      env:
        - { name: DATABASE_URL, value: "postgres://shop@db:5432/shop" }
        - { name: JAEGER_AGENT_HOST, value: jaeger }
        - { name: API_URL, value: "https://db.com/v1" }
        - { name: BACKUP_URL, value: "s3://web/daily" }
        - { name: PUBLIC_URL, value: "http://web" }
    sim: { logs: "dial tcp db:5432: connection refused\nconnected" }
expect: healthy
