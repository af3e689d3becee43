source: https://github.com/cert-manager/cert-manager/issues/2334
symptom: Webhook calls time out.
cause: A policy admits only pods of the webhook's namespace.
objects:
  Deployment/hook: { container: { ports: [{ containerPort: 9443 }] } }
  Service/hook: { spec: { selector: { app: hook }, ports: [{ port: 443, targetPort: 9443 }] } }
  NetworkPolicy/same-namespace: { spec: { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] } }
  ValidatingWebhookConfiguration/$NS:
    {
      webhooks:
        [
          {
            name: $NS.example.com,
            admissionReviewVersions: [v1],
            sideEffects: None,
            namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: $NS } },
            rules: [{ apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [widgets] }],
            clientConfig:
              {
                caBundle: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJjakNDQVJlZ0F3SUJBZ0lVRTk1SVJaU1F0VVkrZ0FMU2NycE5lY2VoQVprd0NnWUlLb1pJemowRUF3SXcKRFRFTE1Ba0dBMVVFQXd3Q1kyRXdJQmNOTWpZeE1qSTJNRGt3TWpFeVdoZ1BNakV5TmpFeU1ESXdPVEF5TVRKYQpNQTB4Q3pBSkJnTlZCQU1NQW1OaE1Ga3dFd1lIS29aSXpqMENBUVlJS29aSXpqMERBUWNEUWdBRUpMdFVBOHRuCkNqckVGaVlPQmlCSkh0UUxpZ3ByVGlEMXVUQUtYdmxKMmk1NVZSU2FnLzdVTWJwV01sMDhiYlpYUWRkYkpuZkIKYm5lek5nVmp5dE4vQ0tOVE1GRXdIUVlEVlIwT0JCWUVGQUdFTnFrQmJWVFFuQjVJQzY0akVCbEpzK2NmTUI4RwpBMVVkSXdRWU1CYUFGQUdFTnFrQmJWVFFuQjVJQzY0akVCbEpzK2NmTUE4R0ExVWRFd0VCL3dRRk1BTUJBZjh3CkNnWUlLb1pJemowRUF3SURTUUF3UmdJaEFQbkg3eGF6MUJBd2VFSXBMQ0VIUTJHdzB0OFQyRU9MUUlQK3h2Y3AKSG9oeUFpRUF0bWgvZHV6UGZVQnFZUGgyaEdZOTV6UVR6K2lvVUw0emxNQjIzYU5jR1ZFPQotLS0tLUVORCBDRVJUSUZJQ0FURS0tLS0tCg==,
                service: { namespace: $NS, name: hook },
              },
          },
        ],
    }
expect: [same-namespace]
