source: https://github.com/jupyterhub/zero-to-jupyterhub-k8s/issues/1934
symptom: A drain never ends.
cause: The budget requires the only replica.
nodes: [{ name: worker }]
objects:
  Deployment/hub: {}
  PodDisruptionBudget/hub: { spec: { minAvailable: 1, selector: { matchLabels: { app: hub } } } }
steps:
  - Node/worker: { spec: { unschedulable: true } }
expect: [minAvailable, worker]
