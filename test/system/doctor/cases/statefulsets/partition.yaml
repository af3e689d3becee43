source: https://github.com/kubernetes/kubernetes/issues/85761
symptom: A new image reaches no pod.
cause: The partition is above the number of replicas.
objects:
  Service/db: { spec: { clusterIP: None, selector: { app: db } } }
  StatefulSet/db: { spec: { replicas: 2, serviceName: db, updateStrategy: { rollingUpdate: { partition: 5 } } } }
steps:
  - StatefulSet/db:
      { container: { image: "db:2" }, spec: { replicas: 2, serviceName: db, updateStrategy: { rollingUpdate: { partition: 5 } } } }
expect: [partition]
