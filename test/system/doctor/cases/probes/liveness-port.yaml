source: https://github.com/kubernetes/kubernetes/issues/24306
symptom: A container is restarted again and again.
cause: Its liveness probe uses a port that it does not declare.
objects:
  Pod/web: { container: { ports: [{ containerPort: 8080 }], livenessProbe: { httpGet: { port: 80 } } }, sim: { exit-code: "137" } }
steps:
  - Event/killed:
      {
        reason: Killing,
        message: "Container main failed liveness probe, will be restarted",
        involvedObject: { kind: Pod, namespace: $NS, name: web, fieldPath: "spec.containers{main}" },
      }
expect: [livenessProbe, port 80, "8080"]
