source: https://github.com/prometheus-community/helm-charts/issues/221
symptom: Scrapes from the monitoring namespace time out.
cause: The namespaceSelector uses the label name, which the namespace lacks.
objects:
  Namespace/$NS-monitoring: {}
  Deployment/$NS-monitoring/scraper: {}
  Deployment/exporter: {}
  NetworkPolicy/scrapes:
    { spec: { podSelector: {}, ingress: [{ from: [{ namespaceSelector: { matchLabels: { name: $NS-monitoring } } }] }] } }
expect: [scrapes, kubernetes.io/metadata.name]
