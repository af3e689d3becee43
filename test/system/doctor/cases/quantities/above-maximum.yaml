source: https://github.com/zalando-incubator/kubernetes-on-aws/issues/278
symptom: A Deployment creates no pods.
cause: It needs more CPU than the LimitRange's maximum.
objects:
  LimitRange/ceiling: { spec: { limits: [{ type: Container, max: { cpu: "16" } }] } }
  Deployment/app: { container: { resources: { limits: { cpu: "17" } } } }
expect: [ceiling, "16"]
