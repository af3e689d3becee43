source: https://github.com/IBM/core-dump-handler/issues/78
symptom: A claim stays Pending.
cause: A small claim took the large volume.
objects:
  PersistentVolume/$NS-large:
    { spec: { storageClassName: $NS, capacity: { storage: 10Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /a } } }
  PersistentVolumeClaim/host: { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
steps:
  - PersistentVolume/$NS-small:
      { spec: { storageClassName: $NS, capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /b } } }
    PersistentVolumeClaim/cores:
      { spec: { storageClassName: $NS, accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } } }
expect: [cores, "$NS-(large|small)"]
