source: https://github.com/kubernetes/website/pull/55115
symptom: A policy denies all egress.
cause: Another policy allows DNS.
objects:
  Deployment/web: {}
  NetworkPolicy/deny: { spec: { podSelector: {}, policyTypes: [Ingress, Egress] } }
  NetworkPolicy/dns:
    {
      spec:
        {
          podSelector: {},
          policyTypes: [Egress],
          egress:
            [
              {
                to: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } } }],
                ports: [{ port: 53, protocol: UDP }],
              },
            ],
        },
    }
expect: healthy
