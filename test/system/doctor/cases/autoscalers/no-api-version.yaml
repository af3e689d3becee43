source: https://github.com/hashicorp/terraform-provider-kubernetes/issues/1622
symptom: An autoscaler never scales.
cause: Its scaleTargetRef has no apiVersion, or as in this variant, a removed one.
objects:
  Deployment/web: {}
  HorizontalPodAutoscaler/web: { spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: extensions/v1beta1, kind: Deployment, name: web } } }
expect: [apiVersion, apps/v1]
