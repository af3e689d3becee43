source: https://github.com/atlassian/voyager/pull/133
symptom: A drain hangs.
cause: 66% of two replicas rounds up to both.
objects:
  Deployment/app: { spec: { replicas: 2 } }
  PodDisruptionBudget/keep: { spec: { selector: { matchLabels: { app: app } }, minAvailable: 66% } }
expect: [keep, 66%]
