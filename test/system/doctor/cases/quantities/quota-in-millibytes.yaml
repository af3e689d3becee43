source: https://github.com/bmuschko/ckad-crash-course/pull/7
symptom: The first pod exceeds the quota.
cause: The quota's memory is 500m, which is half a byte.
objects:
  ResourceQuota/team: { spec: { hard: { requests.memory: 500m } } }
steps:
  - Deployment/app: { container: { resources: { requests: { memory: 300M } } } }
expect: [team, 500m, "500Mi|byte"]
