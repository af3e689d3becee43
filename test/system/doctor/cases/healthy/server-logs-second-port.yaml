source: https://github.com/kubernetes/website/pull/26790
symptom: The log names only the gossip port.
cause: Nothing is wrong. The source describes only that ports need not be declared.
objects:
  Deployment/store: { container: { ports: [{ containerPort: 8080 }] }, sim: { logs: "memberlist listening on 0.0.0.0:7946" } }
  Service/store: { spec: { selector: { app: store }, ports: [{ port: 8080 }] } }
expect: healthy
