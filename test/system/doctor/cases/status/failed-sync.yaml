source: https://argo-cd.readthedocs.io/en/stable/faq/
symptom: A new version never arrives.
cause: The sync changes an immutable field.
objects:
  Application/shop:
    status:
      health: { status: Healthy }
      sync: { status: OutOfSync }
      operationState:
        phase: Failed
        message: sync failed
        finishedAt: $AGO(12)
        syncResult: { resources: [{ status: SyncFailed, message: the selector is invalid }] }
expect: ["^Application [^|]*selector is invalid"]
