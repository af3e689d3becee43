source: https://github.com/longhorn/longhorn/issues/525
symptom: A recreated PVC stays Pending.
cause: The retained volume still refers to the deleted PVC.
objects:
  PersistentVolume/$NS:
    {
      spec:
        {
          storageClassName: $NS,
          persistentVolumeReclaimPolicy: Retain,
          capacity: { storage: 1Gi },
          accessModes: [ReadWriteOnce],
          hostPath: { path: /data },
        },
    }
  PersistentVolumeClaim/data: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
steps:
  - PersistentVolumeClaim/data: delete
  - PersistentVolumeClaim/data:
      { spec: { storageClassName: $NS, volumeName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
    Deployment/db: { pod: { volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }] } }
expect: [claimRef]
