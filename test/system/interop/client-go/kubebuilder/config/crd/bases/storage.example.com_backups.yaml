# envtest adds the conversion webhook, because the scheme has a hub and a spoke for this kind.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.storage.example.com
spec:
  group: storage.example.com
  scope: Namespaced
  names: { kind: Backup, listKind: BackupList, plural: backups, singular: backup }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [target]
              properties:
                target: { type: string }
                keep: { type: integer, format: int32 }
                contact: { type: string }
            status:
              type: object
              properties:
                activeTarget: { type: string }
    - name: v2
      served: true
      storage: false
      subresources: { status: {} }
      selectableFields:
        - jsonPath: .spec.target.bucket
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [target]
              properties:
                target: &location
                  type: object
                  required: [bucket, path]
                  properties:
                    bucket: { type: string }
                    path: { type: string }
                copies: { type: integer, format: int32 }
                owner: { type: string }
            status:
              type: object
              properties:
                active: *location
