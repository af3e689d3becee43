source: https://github.com/techiescamp/cka-certification-guide/pull/53
symptom: A PVC is Pending.
cause: No pod uses it yet.
objects:
  StorageClass/$NS: { provisioner: rancher.io/local-path, volumeBindingMode: WaitForFirstConsumer }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
expect: healthy
