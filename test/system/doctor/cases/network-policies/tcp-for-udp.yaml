source: https://github.com/ahmetb/kubernetes-network-policy-recipes/pull/15
symptom: Metrics never arrive.
cause: The policy's port defaults to TCP. The source describes only the mechanism.
objects:
  Deployment/statsd: { container: { ports: [{ containerPort: 8125, protocol: UDP }] } }
  Service/statsd: { spec: { selector: { app: statsd }, ports: [{ port: 8125, protocol: UDP }] } }
  NetworkPolicy/metrics: { spec: { podSelector: { matchLabels: { app: statsd } }, ingress: [{ ports: [{ port: 8125 }] }] } }
expect: [metrics, UDP]
