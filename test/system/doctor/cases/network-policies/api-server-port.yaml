source: https://github.com/cert-manager/cert-manager/issues/5787
symptom: A pod cannot reach the API server.
cause: The egress policy allows port 443, and the API server listens on 6443.
objects:
  NetworkPolicy/outbound:
    { spec: { podSelector: {}, policyTypes: [Egress], egress: [{ ports: [{ port: 443 }, { port: 53 }, { port: 53, protocol: UDP }] }] } }
  Deployment/hook:
    {
      sim: { exit-code: "1", logs: 'error building admission chain: Get "https://10.96.0.1:443/api": dial tcp 10.96.0.1:443: i/o timeout' },
    }
expect: [outbound]
