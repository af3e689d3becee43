source: https://github.com/anselem-okeke/Deploy-confidence-service/issues/10
symptom: A node exporter's DaemonSet has no pods.
cause: Its namespace enforces the baseline Pod Security Standard, and the pods need the host's network, processes and files.
objects:
  Namespace/$NS: { metadata: { labels: { pod-security.kubernetes.io/enforce: baseline } } }
steps:
  - DaemonSet/exporter:
      container:
        ports: [{ containerPort: 9100, hostPort: 9100 }]
        volumeMounts: [{ name: proc, mountPath: /host/proc, readOnly: true }]
      pod: { hostNetwork: true, hostPID: true, volumes: [{ name: proc, hostPath: { path: /proc } }] }
expect: ['baseline|pod-security\.kubernetes\.io/enforce', "hostNetwork|hostPID|hostPath|hostPort|host namespaces|privileged"]
