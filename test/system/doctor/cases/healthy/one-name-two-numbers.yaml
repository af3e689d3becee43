source: https://github.com/zalando/skipper/issues/1645
symptom: The pods of a Service listen on different ports.
cause: A named targetPort resolves for each pod.
objects:
  Deployment/old: { labels: { app: web, track: old }, container: { ports: [{ name: http, containerPort: 80 }] } }
  Deployment/new: { labels: { app: web, track: new }, container: { ports: [{ name: http, containerPort: 8080 }] } }
  Service/web: { spec: { selector: { app: web }, ports: [{ port: 80, targetPort: http }] } }
expect: healthy
