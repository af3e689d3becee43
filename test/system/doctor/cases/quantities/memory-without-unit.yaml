source: https://github.com/zalando-incubator/kubernetes-on-aws/issues/278
symptom: A container is killed as it starts.
cause: The memory limit lacks its unit.
objects:
  Deployment/web: { container: { resources: { limits: { memory: "512" } } }, sim: { oom: "true" } }
expect: [512Mi]
