source: https://github.com/kubernetes/kubernetes/issues/60164
symptom: The template is fixed, but the first pod keeps crashing.
cause: The controller does not replace a pod that is not ready.
objects:
  StatefulSet/db: { sim: { exit-code: "1", ready-after: 9h }, spec: { replicas: 2 } }
steps:
  - StatefulSet/db: { container: { image: "db:2" }, spec: { replicas: 2 } }
expect: [db-0, "[Dd]elete"]
