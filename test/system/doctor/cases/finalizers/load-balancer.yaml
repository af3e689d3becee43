source: https://github.com/kubernetes/ingress-nginx/issues/7795
symptom: A Service stays after the uninstall.
cause: No controller removes the load balancer's finalizer.
objects:
  Service/edge:
    {
      metadata: { finalizers: [service.kubernetes.io/load-balancer-cleanup] },
      spec: { type: LoadBalancer, selector: { app: edge }, ports: [{ port: 80 }] },
    }
steps:
  - Service/edge: delete
expect: [load-balancer-cleanup]
