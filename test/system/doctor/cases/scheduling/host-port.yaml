source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-pods/
symptom: The third replica stays Pending.
cause: Each pod needs the same hostPort, and there are two nodes.
objects:
  Deployment/web: { spec: { replicas: 3 }, container: { ports: [{ containerPort: 80, hostPort: 8088 }] } }
expect: [hostPort, "8088"]
