source: https://github.com/evryfs/github-actions-runner-operator/issues/212
symptom: Pods stay Terminating.
cause: The operator no longer removes its finalizer.
objects:
  Pod/runner: { metadata: { finalizers: [example.com/registration] } }
steps:
  - Pod/runner: delete
expect: [example.com/registration]
