source: https://argo-cd.readthedocs.io/en/stable/faq/
symptom: A pod waits for a ConfigMap.
cause: The Application that should create it cannot sync.
objects:
  Application/shop:
    status:
      conditions: [{ type: SyncError, message: the ConfigMap is not allowed }]
      health: { status: Degraded }
      resources: [{ kind: ConfigMap, namespace: $NS, name: settings }, { group: apps, kind: Deployment, namespace: $NS, name: web }]
  Deployment/web: { container: { envFrom: [{ configMapRef: { name: settings } }] } }
expect: ["^Application .* is not allowed"]
