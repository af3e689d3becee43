source: https://github.com/kubernetes/website/pull/4140
symptom: A drain never ends.
cause: maxUnavailable is 0%.
objects:
  StatefulSet/zk: { spec: { replicas: 3 } }
  PodDisruptionBudget/zk: { spec: { maxUnavailable: 0%, selector: { matchLabels: { app: zk } } } }
expect: [maxUnavailable]
