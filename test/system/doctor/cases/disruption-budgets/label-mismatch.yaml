source: https://github.com/lsst-sqre/phalanx/pull/5439
symptom: A drain evicts a database that has a budget.
cause: The budget's selector does not match the pods' labels.
objects:
  StatefulSet/influx: { labels: { app: influxdb-enterprise }, spec: { replicas: 2 } }
  PodDisruptionBudget/influx: { spec: { minAvailable: 1, selector: { matchLabels: { app: influxdb } } } }
expect: [PodDisruptionBudget, influxdb-enterprise]
