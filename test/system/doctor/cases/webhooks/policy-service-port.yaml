source: https://github.com/apache/apisix-ingress-controller/pull/2812
symptom: Webhook calls time out.
cause: The policy allows the Service's port, not the pod's.
objects:
  Deployment/hook: { container: { ports: [{ containerPort: 9443 }] } }
  Service/hook: { spec: { selector: { app: hook }, ports: [{ port: 443, targetPort: 9443 }] } }
  NetworkPolicy/admit: { spec: { podSelector: { matchLabels: { app: hook } }, ingress: [{ ports: [{ port: 443 }] }] } }
expect: [admit, "9443"]
