source: https://github.com/kubernetes-sigs/kubebuilder/issues/3052
symptom: A webhook's Deployment cannot be scaled up again.
cause: The webhook must admit its own pods.
objects:
  Service/hook: { spec: { selector: { app: manager }, ports: [{ port: 443 }] } }
  MutatingWebhookConfiguration/$NS:
    {
      webhooks:
        [
          {
            name: $NS.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig: { service: { namespace: $NS, name: hook } },
            rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }],
          },
        ],
    }
steps:
  - Deployment/manager: {}
expect: [namespaceSelector|objectSelector, own]
