source: https://kubernetes.io/docs/concepts/services-networking/network-policies/
symptom: A Service stops responding after a policy for other traffic is added.
cause: Without policyTypes, a policy with only egress rules also denies all ingress.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 80 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  NetworkPolicy/outbound: { spec: { podSelector: { matchLabels: { app: web } }, egress: [{}] } }
expect: [outbound, policyTypes includes Ingress]
