source: https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/
symptom: A Service has no endpoints.
cause: It selects app, and the pods have the label run.
objects:
  Deployment/hostnames: { labels: { run: hostnames } }
  Deployment/cache: {}
  Service/hostnames: { spec: { selector: { app: hostnames }, ports: [{ port: 80 }] } }
expect: [app=hostnames, run=hostnames]
