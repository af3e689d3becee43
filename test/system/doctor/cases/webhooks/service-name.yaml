source: https://github.com/openkruise/kruise/issues/202
symptom: StatefulSets cannot be created.
cause: The webhook calls its Service without the prefix that the installer added.
objects:
  Deployment/kruise: {}
  Service/kruise-webhook-server: { spec: { selector: { app: kruise }, ports: [{ port: 443 }] } }
steps:
  - ValidatingWebhookConfiguration/kruise:
      webhooks:
        - {
            name: d.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig: { service: { namespace: $NS, name: webhook-server } },
            rules: [{ apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [statefulsets] }],
          }
expect: [kruise-webhook-server]
