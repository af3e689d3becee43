source: https://github.com/kai-scheduler/KAI-Scheduler/issues/751
symptom: No pod can be created after an uninstall.
cause: The webhook configuration outlived its Service.
objects:
  MutatingWebhookConfiguration/leftover:
    webhooks:
      - {
          name: a.example.com,
          admissionReviewVersions: [v1],
          sideEffects: None,
          namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
          clientConfig: { service: { namespace: $NS, name: admission } },
          rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }],
        }
steps:
  - Deployment/web: {}
expect: [leftover, admission]
