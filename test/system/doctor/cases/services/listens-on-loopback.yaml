source: https://github.com/kubernetes/website/issues/7281
symptom: A Service refuses connections, but curl works in the pod.
cause: The server listens on localhost.
objects:
  Deployment/msdev:
    {
      container: { ports: [{ containerPort: 5000 }] },
      sim: { logs: " * Serving Flask app 'app'\n * Running on http://127.0.0.1:5000\nPress CTRL+C to quit" },
    }
  Service/msdev: { spec: { selector: { app: msdev }, ports: [{ port: 5000 }] } }
expect: [127.0.0.1, 0.0.0.0]
