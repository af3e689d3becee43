source: https://github.com/kubernetes/website/pull/26790
symptom: One of two ports has no endpoints.
cause: Its targetPort is a name that no container has.
objects:
  Deployment/web: { container: { ports: [{ name: http, containerPort: 8080 }, { name: metrics, containerPort: 9090 }] } }
  Service/web:
    { spec: { selector: { app: web }, ports: [{ name: a, port: 80, targetPort: http }, { name: b, port: 90, targetPort: prom }] } }
expect: [prom, metrics]
