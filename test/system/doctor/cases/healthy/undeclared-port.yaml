source: https://github.com/kubernetes/website/pull/26790
symptom: A Service targets a port that no container declares.
cause: Declaring ports is optional.
objects:
  Deployment/web: {}
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] } }
expect: healthy
