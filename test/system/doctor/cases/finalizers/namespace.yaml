source: https://github.com/operator-framework/operator-sdk/issues/3967
symptom: A namespace stays Terminating.
cause: A custom resource in it has the finalizer of a removed operator.
objects:
  Widget/sample: { metadata: { finalizers: [example.com/release] } }
steps:
  - Namespace/$NS: delete
expect: [sample, example.com/release]
