source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: An Ingress responds with 504.
cause: The policy admits only pods of its own namespace.
nodes: 1
objects:
  Namespace/$NS-edge: {}
  Deployment/$NS-edge/controller: { labels: { app.kubernetes.io/name: ingress-nginx }, container: { ports: [{ containerPort: 80 }] } }
  IngressClass/nginx: { spec: { controller: k8s.io/ingress-nginx } }
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  NetworkPolicy/same-namespace: { spec: { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] } }
  Ingress/web: { spec: { ingressClassName: nginx, defaultBackend: { service: { name: web, port: { number: 80 } } } } }
expect: [same-namespace, ingress-nginx]
