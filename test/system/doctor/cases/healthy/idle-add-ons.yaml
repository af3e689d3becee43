source: https://fluxcd.io/flux/components/source/helmrepositories/
symptom: Objects of Flux, Argo CD and KEDA have no status, or conditions that are false.
cause: An OCI repository is static, one application waits for a manual sync, and a worker has no messages.
objects:
  HelmRepository/charts: { spec: { type: oci }, status: { observedGeneration: -1 } }
  Deployment/event-source: { spec: { replicas: 0 } }
  ScaledObject/event-source:
    spec: { scaleTargetRef: { name: event-source } }
    status:
      conditions:
        - { type: Ready, status: "True" }
        - { type: Active, status: "False", reason: ScalerNotActive }
        - { type: Fallback, status: "False", reason: NoFallbackFound }
  Application/manual:
    status:
      sync: { status: OutOfSync }
      health: { status: Missing }
      conditions: [{ type: OrphanedResourceWarning }]
      resources: [{ group: apps, kind: Deployment, namespace: $NS, name: next }]
  Application/canary: { status: { health: { status: Suspended } } }
expect: healthy
