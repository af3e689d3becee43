apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: backups
webhooks:
  - name: mutate.storage.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig:
      service: { name: webhook-service, namespace: system, path: /mutate-storage-example-com-v1-backup }
    rules:
      - apiGroups: [storage.example.com]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [backups]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: backups
webhooks:
  - name: validate.storage.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig:
      service: { name: webhook-service, namespace: system, path: /validate-storage-example-com-v2-backup }
    rules:
      - apiGroups: [storage.example.com]
        apiVersions: [v2]
        operations: [CREATE, UPDATE, DELETE]
        resources: [backups]
