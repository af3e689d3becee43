source: https://github.com/devantler-tech/platform/issues/1880
symptom: A Service and a budget select no pods.
cause: The Deployment is scaled to zero on purpose.
objects:
  Deployment/issuer: { spec: { replicas: 0 } }
  PodDisruptionBudget/issuer: { spec: { maxUnavailable: 1, selector: { matchLabels: { app: issuer } } } }
  NetworkPolicy/issuer: { spec: { podSelector: { matchLabels: { app: issuer } }, ingress: [{}] } }
  Service/issuer: { spec: { selector: { app: issuer }, ports: [{ port: 80 }] } }
expect: healthy
