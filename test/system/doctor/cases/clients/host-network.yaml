source: https://github.com/haproxytech/helm-charts/issues/33
symptom: A pod on the host's network cannot resolve Services.
cause: Its dnsPolicy is ClusterFirst.
objects:
  Deployment/collector: { container: { ports: [{ containerPort: 4317 }] } }
  Service/collector: { spec: { selector: { app: collector }, ports: [{ port: 4317 }] } }
  DaemonSet/agent:
    {
      pod: { hostNetwork: true },
      sim: { exit-code: "1", logs: "dial tcp: lookup collector.$NS.svc.cluster.local on 192.168.1.1:53: no such host" },
    }
expect: [ClusterFirstWithHostNet]
