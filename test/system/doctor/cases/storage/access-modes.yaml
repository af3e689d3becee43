source: https://github.com/openshift/origin/issues/6875
symptom: A PVC stays Pending although a volume is available.
cause: Their access modes differ.
objects:
  PersistentVolume/$NS:
    { spec: { storageClassName: $NS, capacity: { storage: 5Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /a } } }
  PersistentVolumeClaim/backups:
    { spec: { storageClassName: $NS, accessModes: [ReadWriteMany], resources: { requests: { storage: 1Gi } } } }
expect: [ReadWriteMany, ReadWriteOnce]
