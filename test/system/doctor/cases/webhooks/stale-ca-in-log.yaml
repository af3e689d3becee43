source: https://github.com/linkerd/website/pull/48
symptom: Sidecars are no longer injected, and no event reports a failed call.
cause: The CA was regenerated, and caBundle still has the old one.
objects:
  Deployment/injector:
    sim: { logs: "2026/01/01 00:10:00 http: TLS handshake error from 10.244.0.1:34746: remote error: tls: bad certificate" }
  Service/injector: { spec: { selector: { app: injector }, ports: [{ port: 443 }] } }
steps:
  - MutatingWebhookConfiguration/injector:
      webhooks:
        - {
            name: e.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            failurePolicy: Ignore,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig:
              {
                service: { namespace: $NS, name: injector },
                caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJNakNCNWFBREFnRUNBaFE3V0w0d2Nkbkd5d1NISG9pYU9VQ3V6NEYyOXpBRkJnTXJaWEF3RGpFTU1Bb0cKQTFVRUF3d0RiMnhrTUNBWERUSTJNVEl5TmpBNE1UQXlNVm9ZRHpJeE1qWXhNakF5TURneE1ESXhXakFPTVF3dwpDZ1lEVlFRRERBTnZiR1F3S2pBRkJnTXJaWEFESVFBWXBxSlk3TGoxTjh1OWVXcXpHY1R1VVlSZExBR29GQmt6CndpOXlyN0ZWZktOVE1GRXdIUVlEVlIwT0JCWUVGTE5QVFBGbyt6TXl3azdvUy9TTWtQN0I2NHdTTUI4R0ExVWQKSXdRWU1CYUFGTE5QVFBGbyt6TXl3azdvUy9TTWtQN0I2NHdTTUE4R0ExVWRFd0VCL3dRRk1BTUJBZjh3QlFZRApLMlZ3QTBFQXpBaDV1ellCbURBUUNmK3lEWExuZDdkVlZ4dS9ZUSs3QmFMNXpYRVBUbnRpVFQxdGlIaUgxQTR0CkEzMHkwSzFMNXpoVmZrdkNvTW5PL3lOWk1TNUVEZz09Ci0tLS0tRU5EIENFUlRJRklDQVRFLS0tLS0K,
              },
            rules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }],
          }
expect: [injector, caBundle probably lacks]
