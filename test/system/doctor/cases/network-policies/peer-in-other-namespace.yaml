source: https://github.com/ahmetb/kubernetes-network-policy-recipes/pull/91
symptom: A client in another namespace is blocked.
cause: The peer has no namespaceSelector. The source describes only the mechanism.
nodes: 2
objects:
  Namespace/$NS-front: {}
  Deployment/$NS-front/front: {}
  Deployment/api: { container: { ports: [{ containerPort: 8080 }] } }
  NetworkPolicy/admit:
    { spec: { podSelector: { matchLabels: { app: api } }, ingress: [{ from: [{ podSelector: { matchLabels: { app: front } } }] }] } }
expect: [admit, namespaceSelector]
