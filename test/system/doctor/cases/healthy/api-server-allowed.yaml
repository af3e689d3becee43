source: https://github.com/cert-manager/cert-manager/issues/5787
symptom: The log has an earlier timeout for the API server.
cause: Nothing is wrong, because the policy now allows that traffic.
objects:
  NetworkPolicy/outbound:
    {
      spec:
        {
          podSelector: {},
          policyTypes: [Egress],
          egress: [{ to: [{ ipBlock: { cidr: 0.0.0.0/0 } }] }, { ports: [{ port: 53, protocol: UDP }] }],
        },
    }
  Deployment/hook: { sim: { logs: "dial tcp 10.96.0.1:443: i/o timeout" } }
expect: healthy
