source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A Service times out although a policy allows its traffic.
cause: That policy's podSelector is mistyped, so only the default denial applies.
objects:
  Deployment/checkout: { container: { ports: [{ containerPort: 80 }] } }
  Service/checkout: { spec: { selector: { app: checkout }, ports: [{ port: 80 }] } }
  NetworkPolicy/deny: { spec: { podSelector: {} } }
  NetworkPolicy/allow: { spec: { podSelector: { matchLabels: { app: chekout } }, ingress: [{}] } }
expect: [app=chekout, app=checkout]
