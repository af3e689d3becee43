source: https://github.com/projectcalico/calico/issues/2199
symptom: No name resolves.
cause: The policy allows port 53 over TCP only.
objects:
  Deployment/web: {}
  NetworkPolicy/allow-dns: { spec: { podSelector: {}, policyTypes: [Egress], egress: [{ ports: [{ port: 53 }] }] } }
expect: [allow-dns, UDP]
