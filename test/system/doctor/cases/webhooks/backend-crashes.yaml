source: https://github.com/aws/eks-charts/issues/822
symptom: No pod can be created.
cause: The only pod of a webhook is OOMKilled.
objects:
  Deployment/injector: { container: { resources: { limits: { memory: 20Mi } } }, sim: { oom: "true" } }
  Service/injector: { spec: { selector: { app: injector }, ports: [{ port: 443 }] } }
steps:
  - MutatingWebhookConfiguration/$NS:
      {
        webhooks:
          [
            {
              name: $NS.example.com,
              admissionReviewVersions: [v1],
              sideEffects: None,
              namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
              objectSelector: { matchLabels: { app: web } },
              clientConfig: { service: { namespace: $NS, name: injector } },
              rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }],
            },
          ],
      }
  - Deployment/web: {}
expect: [injector, 20Mi]
