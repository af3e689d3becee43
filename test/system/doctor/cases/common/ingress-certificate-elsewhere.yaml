source: https://github.com/MicrosoftDocs/azure-docs/issues/64792
symptom: An Ingress serves the controller's placeholder certificate.
cause: Its TLS Secret is in another namespace.
nodes: 1
objects:
  IngressClass/nginx: { spec: { controller: k8s.io/ingress-nginx } }
  Namespace/$NS-edge: {}
  Secret/$NS-edge/shop-cert: { type: kubernetes.io/tls, data: { tls.crt: ZXhhbXBsZQ==, tls.key: ZXhhbXBsZQ== } }
  Deployment/shop: { container: { ports: [{ containerPort: 8080 }] } }
  Service/shop: { spec: { selector: { app: shop }, ports: [{ port: 80, targetPort: 8080 }] } }
  Ingress/shop:
    spec:
      ingressClassName: nginx
      tls: [{ hosts: [shop.example.com], secretName: shop-cert }]
      rules:
        - host: shop.example.com
          http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: shop, port: { number: 80 } } } }] }
    status: { loadBalancer: { ingress: [{ ip: 192.0.2.10 }] } }
expect: [shop-cert, "$NS-edge|(same|own|another|other|different|Ingress.s) namespace|not exist|missing|not found|no such"]
