source: https://github.com/LINBIT/drbd-reactor/issues/5
symptom: A server listens on 127.0.0.1.
cause: A proxy in the same pod serves the Service's port.
objects:
  Deployment/exporter:
    {
      pod: { containers: [{ name: exporter, image: exporter }, { name: proxy, image: proxy, ports: [{ containerPort: 9942 }] }] },
      sim: { exporter.logs: "Listening on 127.0.0.1:9942" },
    }
  Service/exporter: { spec: { selector: { app: exporter }, ports: [{ port: 9942 }] } }
expect: healthy
