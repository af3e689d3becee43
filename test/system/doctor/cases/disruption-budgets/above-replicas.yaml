source: https://github.com/open-policy-agent/gatekeeper-library/issues/202
symptom: A drain hangs when the load is low.
cause: minAvailable is above the number of replicas after scaling down.
objects:
  Deployment/app: {}
  PodDisruptionBudget/keep: { spec: { selector: { matchLabels: { app: app } }, minAvailable: 2 } }
expect: [keep, minAvailable]
