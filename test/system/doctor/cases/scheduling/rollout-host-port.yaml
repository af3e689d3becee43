source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-pods/
symptom: A rollout never starts.
cause: The old pods hold the hostPort on every node.
objects:
  Deployment/web: { spec: { replicas: 2 }, container: { ports: [{ containerPort: 80, hostPort: 8089 }] } }
steps:
  - Deployment/web: { spec: { replicas: 2 }, container: { image: "web:2", ports: [{ containerPort: 80, hostPort: 8089 }] } }
expect: ["8089", maxUnavailable]
