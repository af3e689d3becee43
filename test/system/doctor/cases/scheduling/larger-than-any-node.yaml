source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-pods/
symptom: A pod stays Pending.
cause: It requests 500 CPUs instead of 500m.
objects:
  Deployment/web: { container: { resources: { requests: { cpu: "500" } } } }
expect: [500m]
