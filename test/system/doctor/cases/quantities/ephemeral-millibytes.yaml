source: https://github.com/kubernetes/website/pull/34941
symptom: A pod is evicted as soon as it writes.
cause: The ephemeral-storage limit is 400m.
objects:
  Deployment/app: { container: { resources: { limits: { ephemeral-storage: 400m } } } }
expect: [ephemeral-storage, 400Mi]
