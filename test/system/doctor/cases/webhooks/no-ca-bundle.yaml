source: https://github.com/openshift/cluster-kube-apiserver-operator/pull/1587
symptom: Applying a resource fails with an x509 error, and no event records it.
cause: The injector never filled in caBundle.
objects:
  Deployment/hook: {}
  Service/hook: { spec: { selector: { app: hook }, ports: [{ port: 443 }] } }
steps:
  - ValidatingWebhookConfiguration/uninjected:
      metadata: { annotations: { cert-manager.io/inject-ca-from: $NS/serving } }
      webhooks:
        - {
            name: c.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            clientConfig: { service: { namespace: $NS, name: hook } },
            rules: [{ apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [deployments] }],
          }
expect: [uninjected, caBundle]
