source: https://github.com/hashicorp/terraform-provider-kubernetes/pull/783
symptom: A Deployment creates no pods.
cause: The LimitRange's default of 256M is below the init container's request of 256Mi.
objects:
  LimitRange/defaults: { spec: { limits: [{ type: Container, default: { memory: 256M }, defaultRequest: { memory: 64M } }] } }
  Deployment/app: { pod: { initContainers: [{ name: setup, image: "setup:1", resources: { requests: { memory: 256Mi } } }] } }
expect: [LimitRange, defaults, '256M\b']
