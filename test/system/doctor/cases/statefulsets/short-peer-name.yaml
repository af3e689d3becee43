source: https://github.com/kubernetes/kubernetes/issues/42544
symptom: A broker cannot join its peer.
cause: It uses the pod's name without the Service's name.
objects:
  Service/brokers: { spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: rabbitmq } } }
  StatefulSet/rabbitmq: { spec: { serviceName: brokers } }
  Deployment/shovel:
    {
      container: { env: [{ name: BROKER, value: rabbitmq-0 }] },
      sim: { exit-code: "1", logs: "dial tcp: lookup rabbitmq-0 on 10.96.0.10:53: no such host" },
    }
expect: ['rabbitmq-0\.brokers']
