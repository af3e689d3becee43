source: https://github.com/kubernetes/website/issues/7281
symptom: Servers log loopback addresses and other ports.
cause: They listen on every address, and the other port is for metrics.
objects:
  Deployment/flask: { sim: { logs: " * Running on all addresses (0.0.0.0)\n * Running on http://127.0.0.1:5000" } }
  Service/flask: { spec: { selector: { app: flask }, ports: [{ port: 5000 }] } }
  Deployment/express: { sim: { logs: "Listening at http://localhost:3000" } }
  Service/express: { spec: { selector: { app: express }, ports: [{ port: 3000 }] } }
  Deployment/api: { sim: { logs: "Server started at 10:15:30\nmetrics server listening on :9090" } }
  Service/api: { spec: { selector: { app: api }, ports: [{ port: 80 }] } }
expect: healthy
