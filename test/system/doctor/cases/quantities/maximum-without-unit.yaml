source: https://github.com/mspnp/aks-baseline/pull/45
symptom: Every pod is refused.
cause: The memory maximum is 512 bytes. This variant uses a LimitRange.
objects:
  LimitRange/house: { spec: { limits: [{ type: Container, max: { memory: "512" } }] } }
steps:
  - Deployment/app: { container: { resources: { limits: { memory: 128Mi } } } }
expect: [house, "512Mi|byte"]
