source: https://github.com/cozystack/cozystack/issues/3125
symptom: Nothing can be scaled while a webhook is down.
cause: Its rule also matches subresources.
objects:
  ValidatingWebhookConfiguration/$NS:
    {
      webhooks:
        [
          {
            name: $NS.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig: { service: { namespace: $NS, name: policy } },
            rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: ["pods/*"] }],
          },
        ],
    }
expect: [subresources, $NS/policy]
