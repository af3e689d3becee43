source: https://github.com/prometheus-community/helm-charts/issues/2983
symptom: The node exporters of a new monitoring stack stay Pending.
cause: A DaemonSet of an earlier installation, in another namespace, holds the host port on every node.
objects:
  Namespace/$NS-old: {}
  ServiceAccount/$NS-old/default: {}
  DaemonSet/$NS-old/exporter: { container: { ports: [{ containerPort: 9177, hostPort: 9177 }] } }
steps:
  - DaemonSet/stats: { container: { ports: [{ containerPort: 9177, hostPort: 9177 }] } }
expect: ["host port 9177", "pod $NS-old/exporter-"]
