source: https://github.com/coze-dev/coze-studio/pull/2723
symptom: The names of the pods do not resolve, although every pod is ready.
cause: serviceName lacks the prefix that the Service has.
objects:
  Service/studio-etcd: { spec: { clusterIP: None, selector: { app: etcd } } }
  StatefulSet/etcd: { spec: { serviceName: etcd } }
  Deployment/server: { container: { env: [{ name: ETCD, value: "etcd-0.studio-etcd:2379" }] } }
expect: [serviceName, studio-etcd]
