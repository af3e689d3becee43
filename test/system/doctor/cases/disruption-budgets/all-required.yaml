source: https://github.com/atlassian/voyager/pull/133
symptom: A drain never finishes.
cause: The budget requires every replica.
nodes: 2
objects:
  Deployment/api: { pod: { nodeSelector: { kubernetes.io/hostname: node-1 } } }
  PodDisruptionBudget/api: { spec: { minAvailable: 100%, selector: { matchLabels: { app: api } } } }
steps:
  - Node/node-1: { spec: { unschedulable: true } }
expect: [minAvailable]
