source: https://github.com/bitnami/charts/pull/7438
symptom: After a full restart, the first member waits for the others, which are never created.
cause: Members need each other to become ready, and this variant starts them in order.
objects:
  Service/mq: { spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: mq } } }
  StatefulSet/mq:
    spec: { replicas: 3, serviceName: mq }
    sim: { ready-after: 9h, logs: "Error while waiting for tables: timeout, ['rabbit@mq-2.mq.$NS.svc.cluster.local']" }
expect: [podManagementPolicy]
