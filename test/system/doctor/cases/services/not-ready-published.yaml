source: https://github.com/cadence-workflow/cadence-charts/issues/90
symptom: Some requests are refused while one pod is not ready.
cause: The Service publishes pods that are not ready.
objects:
  Pod/web-a: { labels: { app: web } }
  Pod/web-b: { labels: { app: web }, sim: { ready-after: 9h } }
  Service/web: { spec: { publishNotReadyAddresses: true, selector: { app: web }, ports: [{ port: 80 }] } }
expect: [web-b]
