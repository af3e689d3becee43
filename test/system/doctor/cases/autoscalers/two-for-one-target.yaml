source: https://github.com/kubernetes/kubernetes/issues/122059
symptom: Both autoscalers of a Deployment are inactive.
cause: They select the same pods.
objects:
  Deployment/app: { container: { resources: { requests: { cpu: 10m } } } }
  HorizontalPodAutoscaler/scale-up: { spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: app } } }
  HorizontalPodAutoscaler/scale-down: { spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: app } } }
expect: [scale-up, scale-down]
