source: https://github.com/linode/apl-core/pull/2115
symptom: A Deployment creates no pods.
cause: A quota demands limits, and the init container has none.
objects:
  ResourceQuota/compute: { spec: { hard: { limits.memory: 4Gi } } }
steps:
  - Deployment/web:
      { container: { resources: { limits: { memory: 128Mi } } }, pod: { initContainers: [{ name: migrate, image: migrate }] } }
expect: [compute, migrate, limits]
