source: https://github.com/cert-manager/trust-manager/pull/215
symptom: Creating a custom resource fails.
cause: The webhook names the wrong namespace for its Service.
nodes: 2
objects:
  Deployment/trust: { container: { ports: [{ containerPort: 443 }] } }
  Service/trust: { spec: { selector: { app: trust }, ports: [{ port: 443 }] } }
  ValidatingWebhookConfiguration/bundles:
    {
      webhooks:
        [
          {
            name: $NS.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            rules: [{ apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets] }],
            clientConfig: { service: { namespace: charts, name: trust } },
          },
        ],
    }
expect: [charts, '$NS/trust|namespace "?$NS']
