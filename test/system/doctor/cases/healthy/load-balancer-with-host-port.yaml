source: https://github.com/kubernetes/ingress-nginx/issues/7795
symptom: A LoadBalancer Service has no address.
cause: Nothing is wrong. In this variant of the report's Service, clients use the pod's hostPort.
objects:
  Deployment/edge: { container: { ports: [{ containerPort: 8443, hostPort: 18443 }] } }
  Service/edge: { spec: { type: LoadBalancer, selector: { app: edge }, ports: [{ port: 8443 }] } }
expect: healthy
