source: http://www.kouhan.cn/en/article/00017814
symptom: A pod has an unbound PVC.
cause: The class provisions nothing, and no volume exists.
objects:
  StorageClass/$NS: { provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
  Deployment/ckan: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: ["no PersistentVolume", StorageClass]
