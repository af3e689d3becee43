source: https://github.com/cruise-automation/k-rail/pull/76
symptom: Every apply fails after a chart upgrade.
cause: The Service moved to port 10250, and the webhook still calls 443.
objects:
  Deployment/rail: {}
  Service/rail: { spec: { selector: { app: rail }, ports: [{ port: 10250 }] } }
steps:
  - ValidatingWebhookConfiguration/rail:
      webhooks:
        - {
            name: b.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig: { service: { namespace: $NS, name: rail } },
            rules: [{ apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments] }],
          }
expect: ["443", "10250"]
