source: https://github.com/carlosedp/lbconfig-operator/issues/5
symptom: Deleting a custom resource hangs.
cause: The operator that removes its finalizer is scaled to zero.
objects:
  Deployment/lbconfig-operator: { spec: { replicas: 0 } }
  Widget/infra: { metadata: { finalizers: [lbconfig.example.com/cleanup] } }
steps:
  - Widget/infra: delete
expect: [lbconfig.example.com/cleanup, lbconfig-operator]
