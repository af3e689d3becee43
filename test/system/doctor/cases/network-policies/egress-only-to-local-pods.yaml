source: https://kubernetes.io/docs/concepts/services-networking/network-policies/
symptom: A client cannot resolve the name of its database after an egress policy is added.
cause: The only egress rule has no ports and selects pods in the same namespace, so it does not cover cluster DNS.
objects:
  Deployment/db: { container: { ports: [{ containerPort: 5432 }] } }
  Service/db: { spec: { selector: { app: db }, ports: [{ port: 5432 }] } }
  Deployment/api:
    sim: { exit-code: "1", logs: "Error: getaddrinfo EAI_AGAIN db" }
  NetworkPolicy/api-egress:
    spec:
      podSelector: { matchLabels: { app: api } }
      policyTypes: [Egress]
      egress: [{ to: [{ podSelector: { matchLabels: { app: db } } }] }]
expect: ["api-egress", "cluster DNS"]
