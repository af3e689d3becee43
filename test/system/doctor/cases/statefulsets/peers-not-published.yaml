source: https://github.com/nats-io/k8s/issues/441
symptom: No member becomes ready, because none can resolve the others.
cause: The headless Service publishes only ready pods.
objects:
  Service/bus: { spec: { clusterIP: None, selector: { app: bus } } }
  StatefulSet/bus:
    spec: { replicas: 3, serviceName: bus, podManagementPolicy: Parallel }
    sim:
      { ready-after: 9h, logs: "Error trying to connect to route: lookup bus-1.bus.$NS.svc.cluster.local on 10.96.0.10:53: no such host" }
expect: [publishNotReadyAddresses]
