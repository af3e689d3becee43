source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A Service drops all metrics.
cause: Its port defaults to TCP, and the container listens on UDP.
objects:
  Deployment/statsd: { container: { ports: [{ containerPort: 8125, protocol: UDP }] } }
  Service/statsd: { spec: { selector: { app: statsd }, ports: [{ port: 8125 }] } }
expect: [UDP, TCP]
