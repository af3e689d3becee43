source: https://github.com/treeverse/charts/issues/143
symptom: A server is restarted every time before it has finished starting.
cause: It needs more than 30 seconds to start, and its liveness probe has the default timing and no startup probe.
objects:
  Pod/store:
    container:
      ports: [{ name: http, containerPort: 8000 }]
      livenessProbe: { httpGet: { path: /_health, port: http } }
      readinessProbe: { httpGet: { path: /_health, port: http } }
    sim:
      ready-after: 90s
      exit-after: 30s
      exit-code: "143"
      logs: |
        level=info msg="starting" listen_address="0.0.0.0:8000"
        level=info msg="initializing the block adapter"
steps:
  - Event/unhealthy:
      type: Warning
      reason: Unhealthy
      message: 'Liveness probe failed: Get "http://10.244.0.5:8000/_health": dial tcp 10.244.0.5:8000: connect: connection refused'
      involvedObject: { kind: Pod, namespace: $NS, name: store, fieldPath: "spec.containers{main}" }
    Event/killed:
      type: Normal
      reason: Killing
      message: Container main failed liveness probe, will be restarted
      involvedObject: { kind: Pod, namespace: $NS, name: store, fieldPath: "spec.containers{main}" }
expect: ["[Ll]iveness", "[Ss]tartup ?[Pp]robe|initialDelaySeconds|initial delay|failureThreshold|periodSeconds"]
