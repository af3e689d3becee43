source: https://github.com/kubernetes/kubernetes/issues/90427
symptom: The targetPort of a Service differs from the port of its Endpoints.
cause: Without a selector, only the names must match.
objects:
  Service/pg: { spec: { ports: [{ name: metrics, port: 15460, targetPort: 15461 }] } }
  Endpoints/pg: { subsets: [{ addresses: [{ ip: 192.0.2.1 }], ports: [{ name: metrics, port: 15460 }] }] }
expect: healthy
