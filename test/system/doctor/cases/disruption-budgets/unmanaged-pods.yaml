source: https://github.com/IBM/operator-for-redis-cluster/issues/57
symptom: A budget allows the wrong number of disruptions.
cause: maxUnavailable needs a controller with a scale, and these pods have none.
objects:
  Pod/redis-a: { labels: { app: redis } }
  Pod/redis-b: { labels: { app: redis } }
  PodDisruptionBudget/redis: { spec: { maxUnavailable: 1, selector: { matchLabels: { app: redis } } } }
expect: [maxUnavailable, minAvailable]
