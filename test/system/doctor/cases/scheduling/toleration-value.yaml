source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-pods/
symptom: A pod stays Pending despite its toleration.
cause: The toleration has another value than the taint.
nodes: [{ name: worker, taints: [{ key: dedicated, value: batch, effect: NoSchedule }] }]
objects:
  Deployment/web: { pod: { tolerations: [{ key: dedicated, value: bacth, effect: NoSchedule }] } }
expect: [dedicated=batch, bacth]
