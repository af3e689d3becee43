source: https://cert-manager.io/docs/troubleshooting/
symptom: A Certificate has no status.
cause: The controller is scaled to zero.
nodes: 1
objects:
  Deployment/cert-manager: { spec: { replicas: 0 } }
  Certificate/web: { spec: { secretName: web-tls } }
expect: ["no controller has processed Certificate", "cert-manager.* is scaled to zero"]
