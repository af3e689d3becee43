source: https://github.com/kubernetes/kubernetes/issues/85761
symptom: One pod of three has the new image.
cause: The partition stages a canary.
objects:
  StatefulSet/db: { spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } } }
steps:
  - StatefulSet/db: { container: { image: "db:2" }, spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition: 2 } } } }
expect: healthy
