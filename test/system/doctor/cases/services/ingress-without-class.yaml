source: https://yeongseon.github.io/azure-kubernetes-service-practical-guide/troubleshooting/playbooks/connectivity/ingress-failure/
symptom: An Ingress gets no address.
cause: It has no class, and the only IngressClass is not the default.
nodes: 1
objects:
  IngressClass/nginx: { spec: { controller: k8s.io/ingress-nginx } }
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Ingress/web:
    {
      spec:
        {
          rules:
            [
              {
                host: shop.example.com,
                http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] },
              },
            ],
        },
    }
expect: [ingressClassName, nginx]
