source: https://github.com/kubernetes/kubernetes/issues/48240
symptom: Half of the connections are refused.
cause: One Service selects two workloads, and each serves only one of its ports.
objects:
  Deployment/search: { labels: { app: search, svc: gate }, container: { ports: [{ containerPort: 9200 }] } }
  Deployment/queue: { labels: { app: queue, svc: gate }, container: { ports: [{ containerPort: 5672 }] } }
  Service/gate: { spec: { selector: { svc: gate }, ports: [{ name: search, port: 9200 }, { name: queue, port: 5672 }] } }
expect: [gate, "search|queue", "[sS]elect"]
