source: https://github.com/fluxcd/kustomize-controller/issues/183
symptom: Some custom resources are not Ready.
cause: They are suspended, paused, scaled to zero or long finished, or never get a status.
objects:
  Kustomization/suspended:
    spec: { suspend: true }
    status: { conditions: [{ type: Ready, status: "False" }] }
  Widget/paused:
    metadata: { annotations: { example.com/paused: "true" } }
    status: { conditions: [{ type: Ready, status: "False" }] }
  Widget/idle:
    spec: { replicas: 0 }
    status: { conditions: [{ type: Ready, status: "False" }] }
  Widget/finished: { status: { phase: Failed, completionTime: "2001-01-01T00:00:00Z" } }
  Widget/settings: { spec: { color: red } }
  Widget/unusual: { spec: { secretRef: 7 }, status: { conditions: none, health: [1] } }
expect: healthy
