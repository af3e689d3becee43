source: https://github.com/jupyterhub/zero-to-jupyterhub-k8s/issues/1477
symptom: A Service's external IP stays pending on a bare-metal cluster.
cause: Its type is LoadBalancer, and the cluster has no controller for that type.
nodes: 2
objects:
  Deployment/proxy: { container: { ports: [{ containerPort: 8000 }] } }
  Service/proxy-public: { spec: { type: LoadBalancer, selector: { app: proxy }, ports: [{ port: 80, targetPort: 8000 }] } }
expect: [proxy-public, "[Ll]oad[ -]?[Bb]alancer", "controller|provider|implement|MetalLB|kube-vip|NodePort"]
