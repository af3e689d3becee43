source: https://github.com/No-Trade-No-Life/Yuan/pull/1265
symptom: A pod stays Pending.
cause: The CPU limit lacks the suffix m, and the request defaults to it.
objects:
  Deployment/app: { container: { resources: { limits: { cpu: "500" } } } }
expect: [500m]
