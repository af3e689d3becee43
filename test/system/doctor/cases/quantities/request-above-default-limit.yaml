source: https://github.com/kubernetes/kubernetes/issues/51430
symptom: A Deployment creates no pods.
cause: The memory request exceeds the default limit of a LimitRange.
objects:
  LimitRange/defaults: { spec: { limits: [{ type: Container, default: { memory: 512Mi }, defaultRequest: { memory: 256Mi } }] } }
steps:
  - Deployment/web: { container: { resources: { requests: { memory: 700Mi } } } }
expect: [LimitRange, defaults, 512Mi]
