source: https://notes.darshanraul.me/Kubernetes/concepts/L04-services-networking/04-ingress
symptom: An externalName is an IP address, and two Ingresses share a host.
cause: A controller connects to the address itself, and each Ingress has its own load balancer.
objects:
  Service/nas: { spec: { type: ExternalName, externalName: 192.0.2.7, ports: [{ port: 80 }] } }
  Deployment/web: {}
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  Ingress/internal:
    spec:
      {
        rules:
          [
            {
              host: $NS.example.com,
              http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: nas, port: { number: 80 } } } }] },
            },
          ],
      }
    status: { loadBalancer: { ingress: [{ hostname: internal.example.com }] } }
  Ingress/public:
    spec:
      {
        rules:
          [
            {
              host: $NS.example.com,
              http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { number: 80 } } } }] },
            },
          ],
      }
    status: { loadBalancer: { ingress: [{ hostname: public.example.com }] } }
expect: healthy
