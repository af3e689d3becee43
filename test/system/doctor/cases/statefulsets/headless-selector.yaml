source: https://github.com/kubernetes/kubernetes/issues/62841
symptom: The pods get no DNS records.
cause: The headless Service selects the label name, and the pods have app.
objects:
  Service/peers: { spec: { clusterIP: None, selector: { name: box } } }
  StatefulSet/box: { spec: { serviceName: peers, replicas: 2 } }
expect: [peers, name=box]
