source: https://github.com/rancher/rancher/issues/12514
symptom: Requests reach only the first of two workloads.
cause: Two Ingresses have the same host and path.
objects:
  IngressClass/$NS: { spec: { controller: example.com/ingress } }
  Deployment/one: {}
  Deployment/two: {}
  Service/one: { spec: { selector: { app: one }, ports: [{ port: 80 }] } }
  Service/two: { spec: { selector: { app: two }, ports: [{ port: 80 }] } }
  Ingress/first:
    {
      spec:
        {
          ingressClassName: $NS,
          rules:
            [
              {
                host: a.example.com,
                http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: one, port: { number: 80 } } } }] },
              },
            ],
        },
      status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } },
    }
  Ingress/second:
    {
      spec:
        {
          ingressClassName: $NS,
          rules:
            [
              {
                host: a.example.com,
                http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: two, port: { number: 80 } } } }] },
              },
            ],
        },
      status: { loadBalancer: { ingress: [{ ip: 192.0.2.1 }] } },
    }
expect: [first, second, a.example.com]
