source: https://github.com/kubernetes/website/pull/3885
symptom: A drain never ends.
cause: The budget has maxUnavailable, and selects the pod of a Job, which has no scale.
objects:
  Job/import: { sim: { exit-after: 24h } }
  PodDisruptionBudget/import: { spec: { maxUnavailable: 1, selector: { matchLabels: { app: import } } } }
expect: [maxUnavailable, of Job]
