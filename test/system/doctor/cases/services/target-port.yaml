source: https://github.com/rhobs/troubleshooting-scenarios/pull/46
symptom: Connections are refused although the Service has endpoints.
cause: targetPort is 8081, and the container listens on 8080.
objects:
  Deployment/web: { container: { ports: [{ containerPort: 8080 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8081 }] } }
expect: ["8081", "8080"]
