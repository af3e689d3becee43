source: https://github.com/dsx-ai-factory/nv-config-manager/pull/68
symptom: A budget allows only one disruption.
cause: That is enough for a drain.
objects:
  Deployment/worker: { spec: { replicas: 3 } }
  PodDisruptionBudget/worker: { spec: { maxUnavailable: 1, selector: { matchLabels: { app: worker } } } }
expect: healthy
