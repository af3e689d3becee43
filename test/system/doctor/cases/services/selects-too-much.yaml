source: https://github.com/storageos/helm-chart/pull/31
symptom: Some requests are refused.
cause: The selector also matches the pods of a workload that has no port.
objects:
  DaemonSet/node: { labels: { app: store, part: node }, container: { ports: [{ containerPort: 5705 }] } }
  StatefulSet/helper: { labels: { app: store, part: helper } }
  Service/store: { spec: { selector: { app: store }, ports: [{ port: 5705 }] } }
expect: [helper, selector|selects]
