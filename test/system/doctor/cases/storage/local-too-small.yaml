source: https://github.com/kubernetes-sigs/sig-storage-local-static-provisioner/issues/217
symptom: A pod stays Pending although local volumes are available.
cause: The volumes are smaller than the request.
objects:
  StorageClass/$NS: { provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer }
  PersistentVolume/$NS:
    { spec: { storageClassName: $NS, capacity: { storage: 3910Mi }, accessModes: [ReadWriteOnce], hostPath: { path: /a } } }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 5Gi } } } }
  Deployment/db: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: [3910Mi, 5Gi]
