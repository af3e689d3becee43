source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A policy limits the clients of an Ingress backend.
cause: It admits the controller's namespace.
nodes: 1
objects:
  Namespace/$NS-edge: {}
  Deployment/$NS-edge/controller: { labels: { app.kubernetes.io/name: ingress-nginx }, container: { ports: [{ containerPort: 80 }] } }
  IngressClass/nginx: { spec: { controller: k8s.io/ingress-nginx } }
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  NetworkPolicy/same-namespace:
    {
      spec:
        {
          podSelector: {},
          ingress: [{ from: [{ podSelector: {} }, { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS-edge } } }] }],
        },
    }
  Ingress/web: { spec: { ingressClassName: nginx, defaultBackend: { service: { name: web, port: { number: 80 } } } } }
expect: healthy
