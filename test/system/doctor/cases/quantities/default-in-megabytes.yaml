source: https://github.com/hashicorp/terraform-provider-kubernetes/pull/783
symptom: Pods are refused.
cause: The default limit is 256M, just below an init container's request of 256Mi.
objects:
  LimitRange/house: { spec: { limits: [{ type: Container, default: { memory: 256M }, defaultRequest: { memory: 64M } }] } }
steps:
  - Deployment/app:
      {
        container: { resources: { limits: { memory: 256Mi } } },
        pod: { initContainers: [{ name: setup, image: setup, resources: { requests: { memory: 256Mi } } }] },
      }
expect: [house, '256M\b']
