nodes: 0
steps:
  - apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: blog, labels: { site: "true" } } }
    waitFor: { ref: configmap/blog, match: { data: { ready: "true" } } }
  - delete: configmap/blog
    waitFor: { ref: configmap/blog, namespace: kube-public, deleted: true }
